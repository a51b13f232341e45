/** A piece of a search's work. Tasks with the same ID give the same result. */
export interface SearchTask<T> {
  readonly id: string;
  /** Tasks with the same key continue from the same snapshot. */
  readonly snapshot?: number | undefined;
  perform(): Promise<T>;
}

/**
 * Lets a search evaluate its tasks strictly in order, while later tasks already run on the other cores. Its result therefore does
 * not depend on the number of cores.
 */
export class LookAhead<T> {
  private readonly parallel: number;
  private readonly reach: number;
  /** The tasks that have begun, and whose results the search has not taken. */
  private readonly begun = new Map<string, Promise<T>>();
  /** The ends of the running tasks, each with its snapshot. */
  private readonly running = new Map<Promise<unknown>, number | undefined>();
  /** The tasks that may run, in order. */
  private upcoming: readonly SearchTask<T>[] = [];

  /** `reach` is the number of tasks that may have begun. It should exceed `parallel` if tasks differ in length. */
  constructor(parallel = 1, reach = parallel) {
    this.parallel = parallel;
    this.reach = reach;
  }

  /** Returns the result of `task`, and meanwhile begins the first tasks of `following`. */
  async take(task: SearchTask<T>, following: readonly SearchTask<T>[]): Promise<T> {
    this.upcoming = [task, ...following.slice(0, this.reach - 1)];
    this.fill();
    while (!this.begun.has(task.id)) await Promise.race(this.running.keys());
    return this.begun.get(task.id)!.finally(() => {
      this.begun.delete(task.id);
      this.upcoming = this.upcoming.slice(1);
    });
  }

  /** Waits for the tasks whose results the search no longer needs. */
  async drain(): Promise<void> {
    this.upcoming = [];
    await Promise.allSettled(this.begun.values());
  }

  /**
   * The worker that has just ended a task has that task's `snapshot`, so a task that needs it goes first. A task whose snapshot another
   * worker is using goes last, since that worker can take it without starting the system again.
   */
  private fill(snapshot?: number): void {
    while (this.running.size < this.parallel) {
      const waiting = this.upcoming.filter(({ id }) => !this.begun.has(id));
      const inUse = new Set(this.running.values());
      const free = waiting.filter((one) => one.snapshot === undefined || !inUse.has(one.snapshot));
      const mayChoose = snapshot !== undefined && free[0] !== this.upcoming[0];
      const task = (mayChoose && free.find((one) => one.snapshot === snapshot)) || free[0] || waiting[0];
      if (task === undefined) return;
      const result = task.perform();
      // An error is thrown when the search takes this task.
      const ended: Promise<unknown> = Promise.allSettled([result]).then(() => {
        this.running.delete(ended);
        this.fill(task.snapshot);
      });
      this.begun.set(task.id, result);
      this.running.set(ended, task.snapshot);
    }
  }
}
