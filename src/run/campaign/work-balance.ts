/**
 * Keeps the costly kinds of run from taking most of a campaign's time. A cluster that recovers from crashes costs ten times as much as
 * a single node without faults, but is not ten times as likely to show a bug.
 */
export class WorkBalance {
  /** The simulator events of each kind of run. */
  private readonly work = new Map<string, number>();

  note(kind: string, events: number): void {
    this.work.set(kind, (this.work.get(kind) ?? 0) + events);
  }

  /** Whether the kind has had more work than most kinds. The mean would stop all kinds while the `RepeatFilter` holds one back. */
  isAhead(kind: string): boolean {
    const sorted = [...this.work.values()].sort((a, b) => a - b);
    return (this.work.get(kind) ?? 0) > (sorted[sorted.length >> 1] ?? 0);
  }
}
