import { UNSUPPORTED_API } from '../../../../histories/recorded-texts.ts';
import { thrownBy } from '../../../core/errors/thrown.ts';
import { SurvivalWatch } from '../../servers/survived-refusals.ts';
import { unexpectedExit } from '../../servers/unexpected-exit.ts';
import {
  diagnosisLine,
  FinalOutput,
  type UnsupportedUse,
  UnsupportedUses,
} from '../../servers/unsupported-features.ts';
import type { Kernel } from '../machine/kernel.ts';
import type { ProcessEnd, ProcessListener } from './process-end.ts';

/** Matches errors that a missing addon could cause: errors that mention an addon, and any `TypeError`. */
const MISSING_ADDON_ERROR = /\bTypeError|in a simulation|\.node\b|\bnative|\bbinding|\baddon/i;

function isReportedIn(output: string): boolean {
  return output.includes(UNSUPPORTED_API);
}

type Context = Pick<Kernel, 'now' | 'survivals'>;

/** Decides whether a process really needed an unsupported feature that it used. Many programs only probe for features. */
export class UnsupportedFeatures {
  /** Wraps the process's listener to observe its events. */
  readonly listener: ProcessListener;
  /** Whether the program has finished loading. Until then, it may still find a fallback, or exit. */
  private hasLoaded = false;
  /** The `isMissed` callbacks of the features used in the current event. */
  private pendingChecks: (() => boolean)[] = [];
  private hasProbed = false;
  private lastFeature: string | undefined;
  private readonly uses = new UnsupportedUses();
  private readonly output = new FinalOutput();
  private readonly kernel: Context;
  private readonly program: string;
  private readonly watch: SurvivalWatch;

  constructor(listener: ProcessListener, kernel: Context, program: string) {
    this.kernel = kernel;
    this.program = program;
    this.watch = new SurvivalWatch(kernel.survivals);
    this.listener = {
      ...listener,
      onOutput: (stream, text, exact) => {
        if (!this.uses.isEmpty) this.output.add(text, kernel.now);
        listener.onOutput(stream, text, exact);
      },
      onLoaded: () => {
        this.hasLoaded = true;
        listener.onLoaded();
      },
      onListening: () => {
        this.hasLoaded = true;
        this.uses.tolerate();
        this.watch.onServing(kernel.now);
        listener.onListening();
      },
      onExit: (end) => {
        if (end.code === 0) this.watch.onSuccess();
        if (this.hasProbed && this.mayLackFeature(end)) {
          const error = end.error === undefined ? `exit code ${end.code}` : thrownBy(end.error).error;
          listener.onRefused?.({ feature: this.lastFeature, error });
        }
        listener.onExit(this.withDiagnosis(end));
      },
    };
  }

  /**
   * Records the use of an unsupported feature. `feature` is null if a child process used it. For an optional feature,
   * `isMissed` is called after the current event to decide whether the program needed it.
   */
  add(feature: string | null, isMissed?: () => boolean): void {
    this.lastFeature = feature ?? this.lastFeature;
    if (feature !== null) this.addUse({ what: feature, isEssential: isMissed === undefined, isReportedIn });
    if (isMissed === undefined) {
      this.listener.onRefused?.({ feature: this.lastFeature });
      return;
    }
    this.hasProbed = true;
    if (this.hasLoaded) this.pendingChecks.push(isMissed);
  }

  /** Records a feature that a child died of. A parent that exits right afterwards is assumed to have the same cause. */
  addOfChild(feature: string): void {
    this.addUse({ what: feature, isEssential: true, isReportedIn: () => false });
  }

  private addUse(use: UnsupportedUse): void {
    this.uses.add(use, { time: this.kernel.now });
    this.watch.onRefusal(this.program, use.what, this.kernel.now);
  }

  /** Call after each event. */
  settle(): void {
    if (!this.uses.isEmpty) this.watch.onActivity(this.kernel.now);
    if (this.pendingChecks.length === 0) return;
    const checks = this.pendingChecks;
    this.pendingChecks = [];
    if (checks.some((isMissed) => isMissed())) this.listener.onRefused?.({ feature: this.lastFeature });
  }

  /**
   * Adds a diagnosis if the program caught the error of an unsupported feature and then exited. An uncaught error needs
   * no diagnosis, because its message names the feature.
   */
  private withDiagnosis(end: ProcessEnd): ProcessEnd {
    const { code, signal, error } = end;
    if (code === 0 || signal !== undefined || this.uses.isEmpty) return end;
    const cause = this.uses.causeOfDeath(
      { time: this.kernel.now },
      this.output,
      true,
      error === undefined ? this.watch : null,
    );
    if (cause === null) return end;
    if (error !== undefined)
      return isReportedIn(thrownBy(error).error) ? { ...end, unsupported: cause } : end;
    this.listener.onOutput('stderr', diagnosisLine(cause, 'the simulator'));
    const exit = unexpectedExit({ process: '', code, signal: null }, this.output.since(0));
    return { ...end, unsupported: cause, printed: { error: exit.error, log: exit.log } };
  }

  /**
   * Whether a feature that the program probed for may have caused its exit. Any other crash may be the bug that the test
   * looks for, so it must not abandon the run: a retry might not reproduce it.
   */
  private mayLackFeature({ code, signal, error }: ProcessEnd): boolean {
    if (code === 0 || signal !== undefined) return false;
    return !this.hasLoaded || error === undefined || MISSING_ADDON_ERROR.test(thrownBy(error).error);
  }
}
