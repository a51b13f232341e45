import { isFunctionTest, type TestSpec } from '../../core/spec/test-spec.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import type { RunPool } from '../pool/run-pool.ts';
import { historyOf, performOne } from '../shrink/shrink-run.ts';
import { isShown, LATER, type Violation } from './violation.ts';

/** Runs that repeat one run up to a moment and have other chance from there on. */
export class Futures {
  /** How many there were. */
  count = 0;
  /** Cost of a future, in runs. */
  readonly cost: number;
  private readonly spec: TestSpec;
  private readonly violation: Violation;
  private readonly pool: RunPool;

  constructor(spec: TestSpec, violation: Violation, pool: RunPool) {
    this.spec = endedEarly(spec, violation);
    this.violation = violation;
    this.pool = pool;
    this.cost = lengthOf(this.spec) / lengthOf(spec);
  }

  /** Whether the violation is in the future from each of these moments; undefined where the run crashed or was stopped. */
  async fail(moments: readonly Nanos[]): Promise<(boolean | undefined)[]> {
    return Promise.all(
      moments.map(async (at) => {
        const spec = { ...this.spec, branch: { at, seed: ++this.count } };
        const result = await performOne(spec, this.pool);
        if (result?.state !== 'judged') return undefined;
        const { history } = result;
        // A run that comes back without it is valid.
        if (history === undefined) return false;
        return isShown(this.violation, result.outcome.verdicts, historyOf({ history }));
      }),
    );
  }
}

/** The test until the violation must have shown, where it needs no final reads for that. */
function endedEarly(spec: TestSpec, { shown }: Violation): TestSpec {
  const end = shown + LATER;
  if (isFunctionTest(spec) || end >= spec.timeLimit) return spec;
  return { ...spec, timeLimit: end, recovery: 0, settle: 0 };
}

function lengthOf({ timeLimit, recovery, settle }: TestSpec): Nanos {
  return timeLimit + recovery + settle;
}
