import { thrownBy } from '../../../core/errors/thrown.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import { unexpectedExit } from '../../servers/unexpected-exit.ts';
import { diagnosisLine, FinalOutput, UnsupportedUses } from '../../servers/unsupported-features.ts';
import type { ProcessEnd, ProcessListener } from './process-end.ts';

/** Errors that may come of a missing addon: they name it, or find something undefined. */
const FOR_LACK = /\bTypeError|in a simulation|\.node\b|\bnative|\bbinding|\baddon/i;

function isReportedIn(output: string): boolean {
  return output.includes("can't be used in a simulation");
}

/** Finds out whether a process misses what the simulator has refused it. Many only try whether something is there. */
export class Refusals {
  /** Receives what happens to the process, and passes it on. */
  readonly listener: ProcessListener;
  /** Whether the program has loaded: until then it may still find something else, or end. */
  private hasBegun = false;
  /** Asked about what was refused in the present event. */
  private fresh: (() => boolean)[] = [];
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
        if (this.hasTried && this.mayLackIt(end)) listener.onRefused?.();
        listener.onExit(this.diagnosed(end));
      },
    };
  }

  /** `what`: the feature, or null if a child process used it. `isMissed`: asked once the event is over, where programs may do without. */
  add(what: string | null, isMissed?: () => boolean): void {
    if (what !== null)
      this.uses.add({ what, isEssential: isMissed === undefined, isReportedIn }, { time: this.now() });
    if (isMissed === undefined) {
      this.listener.onRefused?.();
      return;
    }
    this.hasTried = true;
    if (this.hasBegun) this.fresh.push(isMissed);
  }

  /** A parent that exits right after such a child has died of the same. */
  addOfChild(what: string): void {
    this.uses.add({ what, isEssential: true, isReportedIn: () => false }, { time: this.now() });
  }

  /** Call it when an event is over. */
  settle(): void {
    if (this.fresh.length === 0) return;
    const asked = this.fresh;
    this.fresh = [];
    if (asked.some((isMissed) => isMissed())) this.listener.onRefused?.();
  }

  /** Adds the diagnosis if a program caught the error of an unsupported feature and then gave up. An uncaught error speaks for itself. */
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
   * Whether a program may have ended for lack of what it tried. A crash for another reason is what tests look for: if its run were given up for
   * that, the next attempt might not show it.
   */
  private mayLackIt({ code, signal, error }: ProcessEnd): boolean {
    if (code === 0 || signal !== undefined) return false;
    return !this.hasBegun || error === undefined || FOR_LACK.test(thrownBy(error).error);
  }
}
