import type { Verdict } from '../../../checkers/checker.ts';
import { encodeHistory } from '../../../histories/encode.ts';
import { InvariantError } from '../../core/faults/invariant.ts';
import { printNotice } from '../../core/runtime/notice.ts';
import type { Outcome } from '../../core/spec/outcome.ts';
import { resolveSpec } from '../../core/spec/resolve.ts';
import type { FunctionTest } from '../../core/spec/resolve-function-test.ts';
import { DEFAULT_TRIALS } from '../../core/world/interleaving.ts';
import type { Seed } from '../../core/world/random.ts';
import { summarizeFindings, summarizeVerdicts } from '../../report/record/judged.ts';
import type { Store } from '../../store/store.ts';
import { outcomeOfSearch, rankOf, titleOf } from '../interleave/search.ts';
import { blameOf, describeError } from '../perform/describe-error.ts';
import { interleavedRunsOf } from '../perform/perform-function-test.ts';
import { searchRedacted } from '../secrets/redacted-search.ts';
import { registryWith } from '../user-files/registry-with.ts';
import { recordRun } from './record-run.ts';
import {
  HEARTBEAT,
  isStopped,
  type JudgedRun,
  RUNS_DONE,
  type RunResult,
  type RunTask,
  TRIALS_SPARED,
} from './run-task.ts';

/** How often the `STOP` flag is polled, in ms. */
const POLL_INTERVAL = 100;

/**
 * Searches the interleavings of a function test under one seed. Each finding is repeated from time zero and recorded as an ordinary
 * run. The result is the most important finding, with the others as `further`, or else the pass of the undisturbed test.
 */
export async function recordSearch(seed: Seed, task: RunTask, store: Store): Promise<RunResult> {
  const { signs } = task;
  const began = performance.now();
  const findings: RunResult[] = [];
  const controller = new AbortController();
  const timer = setInterval(() => isStopped(signs) && controller.abort(), POLL_INTERVAL);
  let last: RunResult;
  let soFar: Verdict | undefined;
  try {
    const resolved = resolveSpec({ ...task.spec, seed }, await registryWith(task.spec)) as FunctionTest;
    const performRun = interleavedRunsOf(resolved, controller.signal);
    const search = await searchRedacted(resolved.spec, {
      parallel: task.search?.parallel,
      recoveryTime: resolved.declared.recoveryTime,
      perform: (interleaving) => performRun(interleaving).finally(() => Atomics.add(signs, HEARTBEAT, 1)),
      onTrials(count, coverage) {
        if (task.search !== undefined) Atomics.add(signs, RUNS_DONE, count);
        Atomics.store(signs, TRIALS_SPARED, resolved.spec.interleave! - coverage.expectedTrials);
        const hadPlan = soFar?.details?.isPlanComplete === true;
        soFar = { ...coverage.verdict(), vacuous: ['the search did not finish'] };
        if (
          task.search?.announces &&
          !hadPlan &&
          soFar.details!.isPlanComplete &&
          coverage.expectedTrials > DEFAULT_TRIALS
        )
          printNotice('completed the plan; the further trials are less likely to find a bug');
      },
      async onFinding({ outcome: unconfirmed, inputs }) {
        const result = await recordRun(
          seed,
          { ...task, spec: unconfirmed.spec, trialInputs: inputs },
          store,
          unconfirmed,
        );
        findings.push(
          result.state === 'stopped' ? unstored(unconfirmed, seed, performance.now() - began) : result,
        );
        if (task.search?.announces && result.state === 'judged')
          printNotice(
            `found ${titleOf(result.outcome)}${result.run === undefined ? '' : ` (run ${result.run})`}`,
          );
      },
    });
    const { undisturbed, outcome, verdict } = search;
    const { interleave: _, ...plain } = outcome.spec;
    const recordPlain = (unconfirmed?: Outcome) =>
      recordRun(seed, { ...task, spec: plain }, store, unconfirmed);
    if (outcome.valid !== true) {
      if (undisturbed.survey?.commands === undefined) return await recordPlain(outcome);
      // Only a search watches the requests of commands, so a plain run has another fingerprint.
      const own = await recordPlain();
      findings.push(own.state === 'judged' && own.outcome.valid === true ? await recordPlain(outcome) : own);
      if (findings.at(-1)!.state === 'stopped') throw new Error('the search was stopped');
    }
    const passed = outcomeOfSearch(search, resolved.spec);
    last = {
      ...{ state: 'judged', seed, took: performance.now() - began, run: undefined, notKept: undefined },
      outcome: passed,
      judged: summarizeVerdicts(passed.verdicts, undisturbed.history),
      ...(passed.valid !== true &&
        task.keep === 'brought' && { history: encodeHistory(undisturbed.history) }),
      searched: verdict,
    };
  } catch (error) {
    last =
      isStopped(signs) && !(error instanceof InvariantError)
        ? { state: 'stopped', seed, run: undefined }
        : { state: 'crashed', seed, error: describeError(error), blame: blameOf(error), run: undefined };
  } finally {
    clearInterval(timer);
  }
  const judged = findings
    .filter((one) => one.state === 'judged')
    .sort((a, b) => rankOf(a.outcome) - rankOf(b.outcome));
  const crashed = [...findings, last].filter((one) => one.state === 'crashed');
  const [first, ...others] = judged as (JudgedRun | undefined)[];
  if (first === undefined) return crashed[0] ?? last;
  const searched = last.state === 'judged' ? last.searched : soFar;
  return { ...first, further: [...(others as JudgedRun[]), ...crashed], searched };
}

/** A finding whose repetition from time zero was stopped. It is reported all the same. */
function unstored(outcome: Outcome, seed: Seed, took: number): JudgedRun {
  const judged = summarizeFindings(outcome.verdicts, [], { crashes: [], output: {}, injected: {} });
  return { state: 'judged', seed, took, outcome, judged, run: undefined, notKept: undefined };
}
