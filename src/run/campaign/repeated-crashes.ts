import type { FaultKind } from '../../core/faults/fault.ts';
import { FAULT_KINDS } from '../../core/faults/kinds.ts';
import type { RunSummary } from './chunk.ts';
import { faultName, isDamage, KILL, POWER_LOSS } from './findings/fault-names.ts';

/** A crash counts as repeated once it has ended this many of the last `WINDOW` runs. */
const MIN_REPEATS = 3;
const WINDOW = 24;

/** Each of these faults ends in a restart, so a crash during recovery may follow any of them. */
const RESTARTS = [KILL, POWER_LOSS, 'restart'];

/**
 * Finds the faults that only repeat a crash. A crash loop ends a run early, so it hides the bugs that the run's other faults would
 * show. Old runs leave the window, so the campaign keeps trying these faults at a low rate.
 */
export class RepeatedCrashes {
  /** For each recent run, the destructive faults before each of its crashes. */
  private readonly recent: ReadonlyMap<string, readonly string[]>[] = [];

  add({ causes = [] }: RunSummary): void {
    const crashes = causes.filter(({ kind, follows }) => kind === 'crashed' && follows === undefined);
    this.recent.push(new Map(crashes.map(({ symptom, faults }) => [symptom, faults.filter(isDamage)])));
    if (this.recent.length > WINDOW) this.recent.shift();
  }

  /** The kinds of fault that preceded every recent occurrence of a repeated crash. */
  get faults(): Set<FaultKind> {
    const symptoms = new Set(this.recent.flatMap((run) => [...run.keys()]));
    const names = [...symptoms].flatMap((symptom) => {
      const runs = this.recent.filter((run) => run.has(symptom)).map((run) => run.get(symptom)!);
      if (runs.length < MIN_REPEATS) return [];
      const common = runs[0]!.filter((name) => runs.every((faults) => faults.includes(name)));
      const others = common.filter((name) => name !== KILL && name !== 'restart');
      if (others.length > 0) return others;
      return runs.every((faults) => faults.some((name) => RESTARTS.includes(name))) ? RESTARTS : [];
    });
    return new Set(FAULT_KINDS.filter((kind) => names.includes(faultName(kind, {}) ?? '')));
  }
}
