const NONE = -1;

/** Variable-move-to-front queue, the decision heuristic of the SAT solver (Biere and Fröhlich 2015, "VMTF"). */
export class RecentFirst {
  private readonly older: number[] = [];
  private readonly newer: number[] = [];
  private readonly stamp: number[] = [];
  private newest = NONE;
  private lastStamp = 0;
  /** Search cursor. Every variable newer than the cursor is assigned. */
  private cursor = NONE;

  /** Adds a variable. Variables must be numbered consecutively from 0. */
  add(variable: number): void {
    this.older.push(NONE);
    this.newer.push(NONE);
    this.stamp.push(0);
    this.putFirst(variable);
    this.cursor = variable;
  }

  /** Moves a variable to the front. */
  touch(variable: number): void {
    if (variable === this.newest) return;
    const [older, newer] = [this.older[variable]!, this.newer[variable]!];
    if (this.cursor === variable) this.cursor = older === NONE ? newer : older;
    if (older !== NONE) this.newer[older] = newer;
    this.older[newer] = older;
    this.putFirst(variable);
  }

  /** Records that a variable is unassigned again. */
  release(variable: number): void {
    if (this.cursor === NONE || this.stamp[variable]! > this.stamp[this.cursor]!) this.cursor = variable;
  }

  /** Returns the newest unassigned variable, or -1. */
  next(isUnassigned: (variable: number) => boolean): number {
    while (this.cursor !== NONE && !isUnassigned(this.cursor)) this.cursor = this.older[this.cursor]!;
    return this.cursor;
  }

  private putFirst(variable: number): void {
    this.older[variable] = this.newest;
    this.newer[variable] = NONE;
    if (this.newest !== NONE) this.newer[this.newest] = variable;
    this.newest = variable;
    this.stamp[variable] = ++this.lastStamp;
  }
}
