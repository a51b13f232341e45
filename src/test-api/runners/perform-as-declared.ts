import { together } from '../../../checkers/compose.ts';
import { UsageError } from '../../core/errors/usage-error.ts';
import { judgeFunctionTest } from '../../core/function-test/judging/judge.ts';
import type { TestResult } from '../../core/function-test/run/task.ts';
import { withStrictVerdict } from '../../core/spec/blind-spots.ts';
import type { Outcome } from '../../core/spec/outcome.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import type { DeclaredTest } from '../../core/world/function-tests.ts';
import { isSimulated } from '../../core/world/world.ts';
import { escapeForOutput } from '../../report/escape.ts';
import { type CrashTrial, DEFAULT_STATE_LIMIT, searchCrashPoints } from '../../run/crash-points/search.ts';
import { verdictOf } from '../../run/crash-points/verdict.ts';
import { confirmedOutcome } from '../../run/snapshots/confirm.ts';

interface JudgedTest extends CrashTrial {
  readonly performed: TestResult;
  readonly outcome: Outcome;
}

/** Performs and judges a test. If it declares `crashPoints`, returns the search's failing run, or else its passing run, with the search's verdict. */
export async function performAsDeclared(
  spec: TestSpec,
  { crashPoints, fileSystem }: DeclaredTest,
  performOne: (
    spec: TestSpec,
    maySnapshot: boolean,
  ) => Promise<TestResult & Pick<CrashTrial, 'isFromSnapshot'>>,
): Promise<JudgedTest> {
  const perform = async (one: TestSpec, unconfirmed?: Outcome): Promise<JudgedTest> => {
    const performed = await performOne(one, unconfirmed === undefined);
    const judged = judgeFunctionTest(one, performed);
    // Repeat a failure from time zero before it is reported.
    if (performed.isFromSnapshot && judged.valid !== true) return perform(one, judged);
    const outcome = unconfirmed === undefined ? judged : confirmedOutcome(judged, unconfirmed);
    return { performed, outcome, crash: performed.crash };
  };
  if (crashPoints === undefined) return perform(spec);
  if (!isSimulated(spec.world))
    throw new UsageError(`crash points need virtual time, which the ${spec.world} world does not have`);
  const limit = crashPoints === true ? DEFAULT_STATE_LIMIT : crashPoints;
  const search = await searchCrashPoints(spec, {
    perform: (one) => perform(one),
    limit,
    drawsFileSystem: fileSystem === undefined,
  });
  const { performed, outcome } =
    search.failure === undefined ? search.passed! : await perform(search.failure.spec);
  const verdict = verdictOf(search, performed.history);
  if (verdict.valid === true) console.log(escapeForOutput(`${spec.workload}: ${verdict.notes![0]}`));
  const verdicts = withStrictVerdict([...outcome.verdicts, verdict], spec);
  return {
    performed,
    outcome: { ...outcome, verdicts, valid: together(verdicts.map(({ valid }) => valid)) },
  };
}
