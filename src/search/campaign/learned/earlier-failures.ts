import { join } from 'node:path';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { parseSpec } from '../../../core/spec/file/read-spec.ts';
import { resolveSpec } from '../../../core/spec/resolve.ts';
import { registryWith } from '../../../run/user-files/registry-with.ts';
import { textIn } from '../../../store/plain-file.ts';
import { SPEC_FILE } from '../../../store/run-folder.ts';
import type { Store } from '../../../store/store.ts';
import type { Finding, Reduction } from '../../findings/finding.ts';
import type { Findings } from '../../findings/findings.ts';
import { buildId } from '../build.ts';
import type { Chunk, RunSummary } from '../chunk.ts';
import type { Tally } from '../tally.ts';
import { type Learned, testKeyOf } from './learned.ts';

/** The most failures that are passed on. */
const MAX_FAILURES = 20;

export type EarlierFailure = Learned['failures'][number];

/**
 * The violations of earlier campaigns, which a campaign replays before its own runs. Its seeds are new, so it could otherwise miss a
 * rare bug that nobody has fixed, and pass.
 */
export class EarlierFailures {
  private readonly store: Store;
  private readonly findings: Findings;
  private readonly specs: Tally['specs'];
  private readonly all: readonly EarlierFailure[];
  private readonly waiting: EarlierFailure[];
  /** The IDs of the failures whose replays have had a result. */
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

  /** The replay of a failure, with the current module and variables. Resolves to undefined if the system no longer permits that run. */
  async replayOf({ spec: text, test }: EarlierFailure): Promise<Chunk | undefined> {
    const [testId, current] = this.specs.entries().find(([, spec]) => testKeyOf(spec) === test) ?? [];
    if (testId === undefined || current === undefined) return undefined;
    try {
      const { data } = parseSpec(text, join(this.store.folderOf('earlier'), SPEC_FILE));
      const { system, workload, variables } = current;
      const input = { ...data, system, workload, variables, seed: data.seed ?? 0 };
      const { spec } = resolveSpec(input, await registryWith(input));
      return { testId, spec, seeds: [spec.seed], untilInvalid: false, skipsSnapshots: true };
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      return undefined;
    }
  }

  /** Notes that a replay has passed, or is a finding of this campaign. */
  settle({ id }: EarlierFailure): void {
    this.settled.add(id);
  }

  /** The failures to pass on: those of this campaign, and those among `stored` that it has not settled. */
  learned(stored: readonly EarlierFailure[]): EarlierFailure[] {
    const { findings, settled } = this;
    const own = findings.all
      .filter(({ valid, status }) => valid === false && status === 'new')
      .flatMap((finding) => this.failureOf(finding) ?? []);
    const open = stored.filter(({ id }) => !settled.has(id) && !findings.of(id));
    return [...own, ...open].slice(0, MAX_FAILURES);
  }

  private failureOf({ id, smallest, fastest }: Finding): EarlierFailure | undefined {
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
