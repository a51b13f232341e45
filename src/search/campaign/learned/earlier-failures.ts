import { join } from 'node:path';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { parseSpec } from '../../../core/spec/file/read-spec.ts';
import { resolveSpec } from '../../../core/spec/resolve.ts';
import type { TestSpec } from '../../../core/spec/test-spec.ts';
import { type Cause, systemOf } from '../../../findings/cause.ts';
import type { Finding, Reduction } from '../../../findings/finding.ts';
import { findingId } from '../../../findings/finding-id.ts';
import type { Findings } from '../../../findings/findings.ts';
import type { RunSummary } from '../../../findings/run-summary.ts';
import { broadKey } from '../../../findings/symptom.ts';
import { registryWith } from '../../../run/user-files/registry-with.ts';
import { textIn } from '../../../store/plain-file.ts';
import { SPEC_FILE } from '../../../store/run-folder.ts';
import type { Store } from '../../../store/store.ts';
import { buildId } from '../build.ts';
import type { Chunk, RunReport } from '../chunk.ts';
import { crashLine } from '../run-report.ts';
import type { Tally } from '../tally.ts';
import { type Learned, testKeyOf } from './learned.ts';

export type EarlierFailure = Learned['failures'][number];

export interface Replay {
  readonly chunk: Chunk;
  /** Set if the system no longer permits the run: the reason. */
  readonly rejection?: string | undefined;
}

/**
 * The violations of earlier campaigns, which a campaign replays before its own runs. Its seeds are new, so it could otherwise miss a
 * rare bug that nobody has fixed, and pass. A violation is passed on until its replay passes, or the user accepts it.
 */
export class EarlierFailures {
  /** The IDs of the failures whose replays no longer show them. */
  readonly passed: string[] = [];
  private readonly store: Store;
  private readonly findings: Findings;
  private readonly specs: Tally['specs'];
  private readonly all: readonly EarlierFailure[];
  private readonly waiting: EarlierFailure[];
  /** The IDs of the failures whose replays have had a verdict. */
  private readonly settled = new Set<string>();

  constructor(store: Store, { findings, specs }: Tally, failures: readonly EarlierFailure[]) {
    this.store = store;
    this.findings = findings;
    this.specs = specs;
    this.all = failures;
    this.waiting = [...failures];
  }

  /** Removes the next failure that needs a replay. A failure that has already shown again needs none. */
  take(): EarlierFailure | undefined {
    const { findings, waiting } = this;
    while (waiting[0] && findings.of(waiting[0].id)) waiting.shift();
    return waiting.shift();
  }

  /** The replay of a failure, with the current module, assumptions and variables. */
  async replayOf({ spec: text, test }: EarlierFailure): Promise<Replay> {
    const { data } = parseSpec(text, join(this.store.folderOf('earlier'), SPEC_FILE));
    const tests = [...this.specs];
    // The user may have edited the variant or removed the workload. The stored spec has both.
    const own =
      tests.find(([, spec]) => testKeyOf(spec) === test) ??
      tests.find(([, { workload }]) => workload === data.workload);
    const [testId, current] = own ?? tests[0]!;
    const { system, model, variables } = current;
    const workload = own ? current.workload : data.workload;
    const input = { ...data, system, workload, model, variables, seed: data.seed ?? 0 };
    const chunkOf = (spec: TestSpec): Chunk => {
      return { testId, spec, seeds: [spec.seed], untilInvalid: false, skipsSnapshots: true };
    };
    try {
      return { chunk: chunkOf(resolveSpec(input, await registryWith(input)).spec) };
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      return {
        chunk: chunkOf({ ...current, ...input } as TestSpec),
        rejection: error.message.split('\n')[0],
      };
    }
  }

  /**
   * The report of a replay that has shown neither the failure nor its absence. Its finding has an ID of its own, so that no other
   * accepted finding hides it. Undefined if the user has accepted the failure meanwhile.
   */
  undecided(failure: EarlierFailure, chunk: Chunk, reason: string): RunReport | undefined {
    if (this.findings.known.entry(failure.id)) return void this.settled.add(failure.id);
    const kind = `unknown: ${failure.id} may not be fixed`;
    const symptom = `unknown replay of ${failure.id}`;
    const cause = { id: undecidedIdOf(failure), subject: systemOf(chunk.spec), symptom, kind };
    const summary = `an earlier campaign found ${failure.summary}, and now ${reason}`;
    const causes = [{ ...cause, summary, faults: [] }];
    return { line: { ...crashLine(chunk, chunk.spec.seed, kind), valid: 'unknown', causes }, took: 0 };
  }

  /** Whether a replay with these causes shows the failure again. A finding that was not reduced may return under another ID. */
  recursIn({ id, symptom }: EarlierFailure, causes: readonly Cause[]): boolean {
    const hasSymptom = causes.some((cause) => broadKey(cause.symptom) === broadKey(symptom));
    return hasSymptom || this.findings.of(id) !== undefined;
  }

  /** Notes that a replay has shown the failure, or its absence. */
  settle({ id }: EarlierFailure, hasRecurred: boolean): void {
    this.settled.add(id);
    if (!hasRecurred) this.passed.push(id);
  }

  /** The failures to pass on: those of this campaign, and those among `stored` that it has not settled. */
  learned(stored: readonly EarlierFailure[]): EarlierFailure[] {
    const { findings, settled } = this;
    const own = findings.all
      .filter(({ valid, status }) => valid === false && status === 'new')
      .flatMap((finding) => this.failureOf(finding) ?? []);
    const open = stored.filter(
      (one) => !settled.has(one.id) && !findings.of(one.id) && !findings.known.entry(undecidedIdOf(one)),
    );
    return [...own, ...open];
  }

  private failureOf({ id, symptom, kinds, needs, smallest, fastest }: Finding): EarlierFailure | undefined {
    const spec = smallest && textIn(join(this.store.folderOf(smallest), SPEC_FILE));
    // A native failure may depend on real threads.
    if (!spec || fastest.native?.notReproduced !== undefined) return undefined;
    const { scenario, inputs } = fastest.parts ?? {};
    const origin = inputs ? { scenario: scenario!, inputs } : this.all.find((one) => one.id === id)?.origin;
    const reduction = this.findings.reductions.values().find(({ run }) => run === smallest);
    // The reduced run may belong to another test than the fastest run.
    const { original = fastest, fingerprint, ...kept } = reduction ?? {};
    const reduced = fingerprint && { build: buildId(), fingerprint, reduction: kept };
    return {
      id,
      symptom,
      summary: needs.length > 0 ? `${kinds[0]} after ${needs.join(', ')}` : kinds[0]!,
      test: testKeyOf(this.specs.get(original.testId)!),
      spec,
      origin,
      ...(reduced && { reduced }),
    };
  }
}

/** The earlier reduction of a failure, if its replay was the very same run. */
export function reductionFor({ reduced }: EarlierFailure, replay: RunSummary): Reduction | undefined {
  if (reduced?.build !== buildId() || reduced.fingerprint !== replay.fingerprint) return undefined;
  return { ...(reduced.reduction as Reduction), fingerprint: reduced.fingerprint, trials: 0, took: 0 };
}

function undecidedIdOf({ id }: EarlierFailure): string {
  return findingId('unknown replay', id);
}
