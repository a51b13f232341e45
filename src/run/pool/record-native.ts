import type { Verdict } from '../../../checkers/checker.ts';
import { historyOf } from '../../../histories/builder.ts';
import { encodeHistory } from '../../../histories/encode.ts';
import { fingerprint } from '../../../histories/fingerprint.ts';
import type { Outcome } from '../../core/spec/outcome.ts';
import { resolveSpec, type SystemTest } from '../../core/spec/resolve.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import type { Seed } from '../../core/world/random.ts';
import { COMPARE } from '../../core/world/server-api.ts';
import { summarizeFindings } from '../../report/record/judged.ts';
import type { Store } from '../../store/store.ts';
import { nativeVerdicts } from '../campaign/native/judge-native.ts';
import {
  type BatchResult,
  type NativeFailure,
  type NativeSummary,
  noCounts,
  REQUESTS_LOG,
} from '../campaign/native/protocol.ts';
import { Sandbox } from '../campaign/native/sandbox.ts';
import { registryWith } from '../user-files/registry-with.ts';
import { recordRun } from './record-run.ts';
import {
  HEARTBEAT,
  isStopped,
  type JudgedRun,
  type RunResult,
  type RunTask,
  timeLeftOf,
} from './run-task.ts';

/** The range of the time for shrinking a failure, in ms. */
const SHRINK_TIME = { least: 2_000, most: 30_000 };

/** The factors on a script's time limit in each attempt to reproduce it. Each attempt also has another seed. */
const ATTEMPTS = [1, 4];

const sandbox = new Sandbox();

/** Why a cell's servers cannot run natively, by its system and parameters. */
const unavailable = new Map<string, string>();

/**
 * Performs a batch of native runs. The result is a pass for the whole batch, or the run in virtual time that reproduces its failure.
 * If the servers cannot run natively, it performs the task's spec in virtual time instead.
 */
export async function recordNative(seed: Seed, task: RunTask, store: Store): Promise<RunResult> {
  const began = performance.now();
  const spec = { ...task.spec, seed };
  const key = JSON.stringify([spec.system, task.native!.parameters]);
  const shrinkTime = Math.max(SHRINK_TIME.least, Math.min(SHRINK_TIME.most, timeLeftOf(task) ?? Infinity));
  const end = unavailable.has(key)
    ? ({ how: 'unavailable', reason: unavailable.get(key)! } as const)
    : await sandbox.perform({ ...task.native!, spec, shrinkTime }, () => {
        Atomics.add(task.signs, HEARTBEAT, 1);
        return isStopped(task.signs);
      });
  if (end.how === 'unavailable') {
    unavailable.set(key, end.reason);
    const result = await recordRun(seed, task, store);
    const native = { counts: noCounts(), unavailable: end.reason };
    return result.state === 'judged' ? { ...result, native } : result;
  }
  if (end.result === undefined) return { state: 'stopped', seed, run: undefined };
  const { counts, failure } = end.result;
  const result =
    failure === undefined
      ? passOf(spec, end.result)
      : await handOver(failure, end.result, { ...task, spec }, store);
  const native: NativeSummary = {
    ...result.native,
    counts,
    ...(failure && {
      failure: { key: failure.key, commands: failure.commands, isPartial: failure.isPartial },
    }),
  };
  return { ...result, seed, native, took: performance.now() - began };
}

/** Repeats a native failure in virtual time. If it does not recur there, the result has the native history. */
async function handOver(
  failure: NativeFailure,
  batch: BatchResult,
  task: RunTask,
  store: Store,
): Promise<JudgedRun> {
  const test = resolveSpec(failure.spec, await registryWith(failure.spec)) as SystemTest;
  const verdicts = nativeVerdicts(test, failure.events);
  const kindsIn = (all: readonly Verdict[]) =>
    all.flatMap(({ valid, anomalies }) =>
      valid === false ? anomalies.map(({ kind }) => familyOf(kind)) : [],
    );
  const logs = { [REQUESTS_LOG]: failure.text };
  let reason = 'the campaign ended first';
  let other: JudgedRun | undefined;
  for (const [i, factor] of ATTEMPTS.entries()) {
    if (isStopped(task.signs)) break;
    const seed = i === 0 ? task.spec.seed : `${task.spec.seed}/${i}`;
    const spec = { ...test.spec, seed, timeLimit: factor * test.spec.timeLimit };
    const run = await recordRun(seed, { ...task, spec, skipsSnapshots: true, maxTime: undefined }, store);
    if (run.state === 'crashed') reason = `the run there failed: ${run.error.split('\n')[0]}`;
    if (run.state !== 'judged') break;
    const kinds = kindsIn(run.outcome.verdicts);
    if (kinds.some((kind) => failure.doubt !== undefined || kindsIn(verdicts).includes(kind)))
      return { ...run, logs: { ...run.logs, ...logs } };
    if (kinds.length > 0) other = run;
    reason = 'the same requests did not show it there';
  }
  if (failure.doubt !== undefined)
    return passOf(task.spec, { ...batch, doubts: [...batch.doubts, failure.doubt] });
  const history = historyOf(failure.events);
  const note = `this history is from a native run, and was not reproduced in virtual time, because ${reason}; logs/${REQUESTS_LOG} has its requests`;
  const outcome: Outcome = {
    spec: { ...test.spec, seed: task.spec.seed },
    valid: false,
    verdicts: [...verdicts, { ...verdictOf('native'), notes: [note] }],
    beyond: [],
    fingerprint: fingerprint(history),
    counts: { operations: failure.commands.length },
  };
  return {
    ...resultOf(outcome),
    history: encodeHistory(history),
    logs,
    native: { counts: batch.counts, notReproduced: reason },
    ...(other && { further: [other] }),
  };
}

/** In virtual time, a wrong response is followed by a comparison of the contents, which is reported instead if it fails. */
function familyOf(kind: string): string {
  return kind === 'wrong-response' ? 'wrong-contents' : kind;
}

function passOf(spec: TestSpec, { counts, commands, doubts }: BatchResult): JudgedRun {
  const vacuous = [...doubts, ...(counts.checks === 0 ? ['a batch of native runs compared nothing'] : [])];
  return resultOf({
    spec,
    valid: true,
    verdicts: [{ ...verdictOf(COMPARE), vacuous, details: { commands } }],
    beyond: [],
    fingerprint: '',
    counts: {},
  });
}

function verdictOf(checker: string): Verdict {
  return { checker, valid: true, anomalies: [], counts: {}, vacuous: [] };
}

function resultOf(outcome: Outcome): JudgedRun {
  const judged = summarizeFindings(outcome.verdicts, [], { crashes: [], output: {}, injected: {} });
  return {
    state: 'judged',
    seed: outcome.spec.seed,
    outcome,
    judged,
    took: 0,
    run: undefined,
    notKept: undefined,
  };
}
