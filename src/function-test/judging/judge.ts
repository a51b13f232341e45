import { crashes } from '../../../checkers/any-run/crashes.ts';
import { failures } from '../../../checkers/any-run/failures.ts';
import { promises } from '../../../checkers/any-run/promises.ts';
import { repetition, tracingLimits } from '../../../checkers/any-run/repetition.ts';
import { setUpNotes, setup } from '../../../checkers/any-run/setup.ts';
import { DEFAULT_BUDGET, type Verdict } from '../../../checkers/checker.ts';
import { runCheckers, together } from '../../../checkers/compose.ts';
import { type EarlyEnd, FailFast } from '../../../checkers/fail-fast.ts';
import { fingerprint } from '../../../histories/fingerprint.ts';
import type { History } from '../../../histories/history.ts';
import { activity } from '../../controller/activity.ts';
import type { LastOutput, Outcome } from '../../spec/outcome.ts';
import type { ScriptedFault } from '../../spec/script.ts';
import type { TestSpec } from '../../spec/test-spec.ts';
import { platformOf } from '../../virtual/platform.ts';
import type { TestTask } from '../run/task.ts';
import { attempts } from './attempts.ts';
import { missedFaults } from './missed-faults.ts';
import { turns } from './turns.ts';
import { unended } from './unended.ts';
import { unreadLines } from './unread-lines.ts';

/** The parts of a run on which its verdict depends. */
interface Performed {
  readonly history: History;
  readonly counts: Readonly<Record<string, number>>;
  /** Verdicts of the checkers that the test has called itself. */
  readonly verdicts?: readonly Verdict[] | undefined;
  readonly endedBy?: EarlyEnd | undefined;
  readonly output?: LastOutput | undefined;
  readonly faults?: readonly ScriptedFault[] | undefined;
  readonly refused?: string | undefined;
  readonly traced?: readonly string[] | undefined;
  readonly servers?: Outcome['servers'];
  readonly programs?: Outcome['programs'];
  readonly images?: TestSpec['images'] | undefined;
  readonly variables?: TestSpec['variables'] | undefined;
  /** Notes on this machine, which the history has not. */
  readonly notes?: readonly string[] | undefined;
}

/** Creates the watch that ends a run at its first violation if `failFast` is set. `check` throws the violations that it finds, so they need none. */
export function failFastOf({ failFast = false }: Pick<TestTask, 'failFast'>): FailFast {
  return new FailFast(failFast ? [promises(), crashes()] : []);
}

/** Judges the run of a test that is a function: by what it threw, what its programs did, and the checkers that it has called. */
export function judgeFunctionTest(
  spec: TestSpec,
  {
    history,
    counts,
    endedBy,
    output,
    faults,
    verdicts: asked = [],
    refused,
    traced = [],
    servers,
    programs,
    images,
    variables,
    notes = [],
  }: Performed,
): Outcome {
  const hasTraced = spec.world === 'virtual' || traced.length > 0;
  // Where the test has called checkers, `vacuity` was added to them, which reports the notes of the history.
  const notesOf = (all: History) => [...(asked.length === 0 ? setUpNotes(all) : []), ...notes];
  const checkers = [
    failures({ ofCheckers: false }),
    promises(),
    crashes(),
    turns(),
    attempts(refused),
    ...(hasTraced ? [repetition()] : []),
    ...(spec.world === 'linux' || images !== undefined || notes.length > 0 ? [setup(notesOf)] : []),
  ];
  const verdicts = [
    ...asked,
    ...runCheckers(checkers, history, { budget: DEFAULT_BUDGET }),
    ...unreadLines(history),
    ...tracingLimits(counts, spec.switches),
  ];
  const valid = together(verdicts.map((verdict) => verdict.valid));
  return {
    spec: asPerformed(spec, { traced, images, variables }),
    valid,
    // A test that fails need not wait for anything, nor be doubted.
    verdicts:
      valid === false ? verdicts : [...verdicts, ...unended(history), ...missedFaults(spec.script, faults)],
    beyond: [],
    endedBy,
    output,
    faults,
    servers,
    programs,
    platform: hasTraced ? platformOf([]) : undefined,
    fingerprint: fingerprint(history),
    counts: { ...activity(history), ...counts },
  };
}

/** The spec with which a run repeats: it names the programs that were traced, and the images and variables that were used. */
function asPerformed(
  { traced: _, ...spec }: TestSpec,
  { traced = [], images, variables }: Pick<Performed, 'traced' | 'images' | 'variables'>,
): TestSpec {
  return {
    ...spec,
    ...(traced.length > 0 && { traced }),
    ...(images && { images }),
    ...(variables && { variables }),
  };
}
