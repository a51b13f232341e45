import { UNSUPPORTED_API } from '../../../../histories/recorded-texts.ts';
import { thrownBy } from '../../../core/errors/thrown.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import { unexpectedExit } from '../../servers/unexpected-exit.ts';
import { diagnosisLine, FinalOutput, UnsupportedUses } from '../../servers/unsupported-features.ts';
import type { ProcessEnd, ProcessListener } from './process-end.ts';

/** Matches errors that a missing addon could cause: they mention it, or are type errors on an undefined value. */
const MISSING_ADDON_ERROR = /\bTypeError|in a simulation|\.node\b|\bnative|\bbinding|\baddon/i;

function isReportedIn(output: string): boolean {
  return output.includes(UNSUPPORTED_API);
}

/** Decides whether a process needs an unsupported feature that it used. Many programs only probe for features. */
export class Refusals {
  /** Wraps the process's listener to observe its events. */
  readonly listener: ProcessListener;
  /** Whether the program has finished loading. Until then, it may still find a fallback, or exit. */
  private hasBegun = false;
  /** The `isMissed` callbacks of the features used in the current event. */
  private pendingChecks: (() => boolean)[] = [];
  private hasTried = false;
  private readonly uses = new UnsupportedUses();
  private readonly output = new FinalOutput();
  private readonly now: () => Nanos;

  constructor(listener: ProcessListener, now: () => Nanos) {
    this.now = now;
    this.listener = {
      ...listener,
      onOutput: (stream, text) => {
        if (!this.uses.isEmpty) this.output.add(text, now());
        listener.onOutput(stream, text);
      },
      onLoaded: () => {
        this.hasBegun = true;
        listener.onLoaded();
      },
      onListening: () => {
        this.hasBegun = true;
        this.uses.tolerate();
        listener.onListening();
      },
      onExit: (end) => {
        if (this.hasTried && this.mayLackFeature(end)) listener.onRefused?.();
        listener.onExit(this.diagnosed(end));
      },
    };
  }

  /**
   * Records the use of an unsupported feature. `what` names it, or is null if a child process used it. For optional
   * features, `isMissed` is called after the current event to decide whether the program needed it.
   */
  add(what: string | null, isMissed?: () => boolean): void {
    if (what !== null)
      this.uses.add({ what, isEssential: isMissed === undefined, isReportedIn }, { time: this.now() });
    if (isMissed === undefined) {
      this.listener.onRefused?.();
      return;
    }
    this.hasTried = true;
    if (this.hasBegun) this.pendingChecks.push(isMissed);
  }

  /** Records a feature that a child died of. A parent that exits right afterwards is assumed to have the same cause. */
  addOfChild(what: string): void {
    this.uses.add({ what, isEssential: true, isReportedIn: () => false }, { time: this.now() });
  }

  /** Call after each event. */
  settle(): void {
    if (this.pendingChecks.length === 0) return;
    const asked = this.pendingChecks;
    this.pendingChecks = [];
    if (asked.some((isMissed) => isMissed())) this.listener.onRefused?.();
  }

  /**
   * Adds a diagnosis if the program caught the error of an unsupported feature and then exited. An uncaught error needs
   * none.
   */
  private diagnosed(end: ProcessEnd): ProcessEnd {
    const { code, signal, error } = end;
    if (code === 0 || signal !== undefined || this.uses.isEmpty) return end;
    const cause = this.uses.causeOfDeath({ time: this.now() }, this.output, true);
    if (cause === null) return end;
    if (error !== undefined)
      return isReportedIn(thrownBy(error).error) ? { ...end, unsupported: cause } : end;
    this.listener.onOutput('stderr', diagnosisLine(cause, 'the simulator'));
    const exit = unexpectedExit({ process: '', code, signal: null }, this.output.since(0));
    return { ...end, unsupported: cause, printed: { error: exit.error, log: exit.log } };
  }

  /**
   * Whether a feature that the program probed for may have caused its exit. Other crashes are what tests look for, so
   * they must not abandon the run: a retry might not reproduce them.
   */
  private mayLackFeature({ code, signal, error }: ProcessEnd): boolean {
    if (code === 0 || signal !== undefined) return false;
    return !this.hasBegun || error === undefined || MISSING_ADDON_ERROR.test(thrownBy(error).error);
  }
}
