import type { Verdict } from '../../../checkers/checker.ts';
import { historyOf } from '../../../histories/builder.ts';
import { encodeHistory } from '../../../histories/encode.ts';
import { fingerprint } from '../../../histories/fingerprint.ts';
import type { Outcome } from '../../core/spec/outcome.ts';
import { resolveSpec, type SystemTest } from '../../core/spec/resolve.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { COMPARE } from '../../core/world/server-api.ts';
import { summarizeFindings } from '../../report/record/judged.ts';
import type { RunOne } from '../../run/pool/run-pool.ts';
import type { JudgedRun } from '../../run/pool/run-task.ts';
import { redactorFor } from '../../run/secrets/redacted-run.ts';
import { registryWith } from '../../run/user-files/registry-with.ts';
import type { SearchResult } from '../search.ts';
import { nativeVerdicts } from './judge-native.ts';
import {
  type BatchRequest,
  type BatchResult,
  type NativeFailure,
  noCounts,
  REQUESTS_LOG,
} from './protocol.ts';
import { Sandbox } from './sandbox.ts';

/** The range of the time for shrinking a failure, in ms. */
const SHRINK_TIME = { least: 2_000, most: 30_000 };

/** The factors on a script's time limit in each attempt to reproduce it. Each attempt also has another seed. */
const ATTEMPTS = [1, 4];

/** Searches inputs in batches of native runs. Its sandboxes end when `signal` aborts. */
export class NativeSearch {
  private readonly signal: AbortSignal;
  private readonly idle: Sandbox[] = [];
  /** Why a test's servers cannot run natively, by its system and parameters. */
  private readonly unavailable = new Map<string, string>();

  constructor(signal: AbortSignal) {
    this.signal = signal;
  }

  /**
   * Performs a batch. The result is a pass for the whole batch, or the run in virtual time that reproduces its failure. If the
   * servers cannot run natively, it performs the spec in virtual time instead. `timeLeft` is in ms.
   */
  async perform(
    request: Omit<BatchRequest, 'shrinkTime'>,
    timeLeft: number | undefined,
    run: RunOne,
  ): Promise<SearchResult> {
    const began = performance.now();
    const { spec } = request;
    const key = JSON.stringify([spec.system, request.parameters]);
    if (this.unavailable.has(key))
      return { ...(await run(spec)), native: { counts: noCounts(), unavailable: this.unavailable.get(key) } };
    const shrinkTime = Math.max(SHRINK_TIME.least, Math.min(SHRINK_TIME.most, timeLeft ?? Infinity));
    const sandbox = this.idle.pop() ?? new Sandbox(this.signal);
    const end = await sandbox.perform({ ...request, shrinkTime });
    this.idle.push(sandbox);
    if (end.how === 'unavailable') {
      this.unavailable.set(key, redactorFor(spec)?.redact(end.reason) ?? end.reason);
      return this.perform(request, timeLeft, run);
    }
    if (end.result === undefined) return { state: 'stopped', seed: spec.seed, run: undefined };
    const { counts, failure } = end.result;
    const result: SearchResult = failure
      ? await handOver(failure, end.result, spec, run)
      : passOf(spec, end.result);
    if (result.state !== 'judged') return { ...result, seed: spec.seed };
    const seen = failure && {
      failure: { key: failure.key, commands: failure.commands, isPartial: failure.isPartial },
    };
    return {
      ...result,
      seed: spec.seed,
      native: { ...result.native, counts, ...seen },
      took: performance.now() - began,
    };
  }
}

/** Repeats a native failure in virtual time. If it does not recur there, the result has the native history. */
async function handOver(
  failure: NativeFailure,
  batch: BatchResult,
  batchSpec: TestSpec,
  perform: RunOne,
): Promise<SearchResult> {
  const test = resolveSpec(failure.spec, await registryWith(failure.spec)) as SystemTest;
  const verdicts = nativeVerdicts(test, failure.events);
  const kindsIn = (all: readonly Verdict[]) =>
    all.flatMap(({ valid, anomalies }) =>
      valid === false ? anomalies.map(({ kind }) => familyOf(kind)) : [],
    );
  const redactor = redactorFor(test.spec);
  const redact = <T>(data: T): T => redactor?.redact(data) ?? data;
  const logs = redact({ [REQUESTS_LOG]: failure.text });
  let reason = 'the campaign ended first';
  let other: JudgedRun | undefined;
  for (const [i, factor] of ATTEMPTS.entries()) {
    const seed = i === 0 ? batchSpec.seed : `${batchSpec.seed}/${i}`;
    const spec = { ...test.spec, seed, timeLimit: factor * test.spec.timeLimit };
    const run = await perform(spec, { skipsSnapshots: true, maxTime: undefined, deadline: undefined });
    // A doubt alone would let the batch pass.
    if (run.state === 'crashed' && failure.doubt !== undefined) return run;
    if (run.state === 'crashed') reason = `the run there failed: ${run.error.split('\n')[0]}`;
    if (run.state !== 'judged') break;
    const kinds = kindsIn(run.outcome.verdicts);
    if (kinds.some((kind) => failure.doubt !== undefined || kindsIn(verdicts).includes(kind)))
      return { ...run, logs: { ...run.logs, ...logs } };
    if (kinds.length > 0) other = run;
    reason = 'the same requests did not show it there';
  }
  if (failure.doubt !== undefined)
    return passOf(batchSpec, { ...batch, doubts: [...batch.doubts, failure.doubt] });
  const history = historyOf(redact(failure.events));
  const note = `this history is from a native run, and was not reproduced in virtual time, because ${reason}; logs/${REQUESTS_LOG} has its requests`;
  const outcome: Outcome = {
    spec: { ...test.spec, seed: batchSpec.seed },
    valid: false,
    verdicts: [...redact(verdicts), { ...verdictOf('native'), notes: [note] }],
    beyond: [],
    fingerprint: fingerprint(history),
    counts: { operations: failure.commands.length },
  };
  return {
    ...resultOf(outcome),
    history: encodeHistory(history),
    logs: { ...redact(failure.logs), ...logs },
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
