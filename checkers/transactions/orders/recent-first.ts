const NONE = -1;

/** Variable-move-to-front queue, the decision heuristic of the SAT solver (Biere and Fröhlich 2015, "VMTF"). */
export class RecentFirst {
  private readonly older: number[] = [];
  private readonly newer: number[] = [];
  private readonly stamp: number[] = [];
  private newest = NONE;
  private now = 0;
  /** Search cursor. No newer variable is unassigned. */
  private search = NONE;

  /** Adds a variable. Variables must be numbered consecutively from 0. */
  add(item: number): void {
    this.older.push(NONE);
    this.newer.push(NONE);
    this.stamp.push(0);
    this.putFirst(item);
    this.search = item;
  }

  /** Moves a variable to the front. */
  touch(item: number): void {
    if (item === this.newest) return;
    const [older, newer] = [this.older[item]!, this.newer[item]!];
    if (this.search === item) this.search = older === NONE ? newer : older;
    if (older !== NONE) this.newer[older] = newer;
    this.older[newer] = older;
    this.putFirst(item);
  }

  /** Records that a variable is unassigned again. */
  release(item: number): void {
    if (this.search === NONE || this.stamp[item]! > this.stamp[this.search]!) this.search = item;
  }

  /** Returns the newest unassigned variable, or -1. */
  next(isFree: (item: number) => boolean): number {
    while (this.search !== NONE && !isFree(this.search)) this.search = this.older[this.search]!;
    return this.search;
  }

  private putFirst(item: number): void {
    this.older[item] = this.newest;
    this.newer[item] = NONE;
    if (this.newest !== NONE) this.newer[this.newest] = item;
    this.newest = item;
    this.stamp[item] = ++this.now;
  }
}
