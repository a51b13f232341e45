import type { Inspection, Position } from './messages.ts';

/** Decides whether and where a run makes its first stop: the automatic pause in the user's code after a debugger attaches. */
export class FirstStop {
  /** Whether the first stop is still pending. */
  isAwaited = false;
  private readonly inspection: Pick<Inspection, 'node' | 'stops'>;
  private readonly resume: (stops: boolean) => void;
  private readonly onStop: () => void;
  private isWaiting = true;

  constructor(
    inspection: Pick<Inspection, 'node' | 'stops'>,
    resume: (stops: boolean) => void,
    onStop: () => void,
  ) {
    this.inspection = inspection;
    this.resume = resume;
    this.onStop = onStop;
  }

  /**
   * Called when a debugger first resumes the run. If it has set breakpoints, there is no extra stop unless the user asked
   * for a time or host. `prepare` is called just before the run resumes.
   */
  begin(hasBreakpoints: boolean, prepare: () => void): void {
    if (!this.isWaiting) return;
    this.isWaiting = false;
    this.isAwaited = this.inspection.stops || !hasBreakpoints;
    prepare();
    this.resume(this.isAwaited);
  }

  /** Accepts a stop at this position as the first stop. Returns false if it is not on the requested host. */
  reach({ host }: Position): boolean {
    const { node } = this.inspection;
    if (node !== undefined && host !== node) return false;
    this.isAwaited = false;
    this.onStop();
    return true;
  }
}
