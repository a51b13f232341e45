import type { Campaign, CampaignTest, Guidance } from '../../../src/core/spec/campaign/campaign.ts';
import { readCampaign } from '../../../src/core/spec/campaign/campaign-file.ts';
import type { TestSpec } from '../../../src/core/spec/test-spec.ts';
import type { Seed } from '../../../src/core/world/random.ts';
import { registry } from '../../../src/run/registry.ts';
import type { Chunk, Executor, RunReport } from '../../../src/search/executor/chunk.ts';

/** The guidance of a campaign whose survey is over, and which avoids nothing. */
export const UNGUIDED: Guidance = {
  pendingFaults: new Set(),
  scenarioRuns: new Map(),
  avoided: { single: new Map(), cluster: new Map() },
};

/** The first eight runs of each scenario of a test, which have all its alternatives, whatever their seeds. */
export function eachAlternativeOf({ scenarios, scenarioOf, draw }: CampaignTest): TestSpec[] {
  return [...scenarios!.keys()].flatMap((name) => {
    let seed = 1;
    while (scenarioOf!(seed) !== name) seed++;
    return Array.from(
      { length: 8 },
      (_, runs) => draw!(seed, { ...UNGUIDED, scenarioRuns: new Map([[name, runs]]) }).spec,
    );
  });
}

/** The counters of a run in which every nemesis has had its effect. */
export function hitsOf({ nemeses }: TestSpec): Record<string, number> {
  const FAULTS: Record<string, string[]> = {
    'lose-unsynced': ['power loss'],
    eio: ['disk error'],
    slow: ['slow disk'],
    'bit-flip': ['corruption'],
    clock: ['clock skew'],
    packet: ['slow links'],
    reconnect: ['connection reset'],
    membership: ['membership change'],
    maintenance: ['maintenance', 'background traffic', 'restart', 'procedure', 'replaced disk'],
  };
  const counters = nemeses.flatMap(({ name, parameters: { kinds, hosts, restart } }) => {
    const faults = FAULTS[name === 'disk' ? (kinds as string[])[0]! : name] ?? [name];
    return (restart === false ? ['permanent kill'] : faults).flatMap((fault) => [
      `hit:${fault}`,
      ...(hosts === undefined ? [] : [`hit:${fault}:${hosts}`]),
    ]);
  });
  return Object.fromEntries(counters.map((name) => [name, 1]));
}

/** A campaign from its file's text. */
export function campaignOf(text: string): Campaign {
  return readCampaign(text, 'c.yaml', registry);
}

/** An executor whose runs fail with the kind that `judge` gives. It performs a chunk when `turn` settles. */
export function fakeExecutor(
  judge: (seed: Seed, chunk: Chunk) => string | undefined,
  turn: () => Promise<void> = async () => {},
): Executor & { readonly performed: Chunk[] } {
  const performed: Chunk[] = [];
  return {
    performed,
    where: 'no core',
    capacity: () => 3,
    async perform(chunk) {
      await turn();
      performed.push(chunk);
      const reports: RunReport[] = [];
      for (const seed of chunk.seeds) {
        const kind = judge(seed, chunk);
        reports.push(report(chunk, seed, kind));
        if (kind !== undefined && chunk.untilInvalid) break;
      }
      return reports;
    },
    finish: async () => {},
    stop: async () => {},
    close: async () => {},
  };
}

export function report({ testId, spec, trial }: Chunk, seed: Seed, kind: string | undefined): RunReport {
  const fingerprint = `${testId}-${seed}`;
  const events = 1_000 - Number(seed);
  const counts = { operations: 10, faults: 1, events, nanos: 2e9 };
  const line = { testId, seed, trial, valid: kind === undefined, fingerprint, ...counts };
  if (kind === undefined) return { line, took: 1 };
  const outcome = {
    spec: { ...spec, seed },
    valid: false as const,
    verdicts: [],
    beyond: [],
    fingerprint,
    counts,
  };
  return { line: { ...line, kinds: [kind] }, took: 1, whole: { outcome, history: '' } };
}
