// `npm run bench -- grouping [EVERY]`: how well campaigns group the failures of seeded bugs. With EVERY, only every nth system is measured.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { seedRange } from '../src/core/spec/campaign/seed-plan.ts';
import { resolveSpec } from '../src/core/spec/resolve.ts';
import { worldsOf } from '../src/core/world/system.ts';
import { RunPool } from '../src/run/pool/run-pool.ts';
import { registry } from '../src/run/registry.ts';
import { localExecutor } from '../src/search/campaign/local-executor.ts';
import { CampaignRun } from '../src/search/campaign/run-campaign.ts';
import { identifyingFaults, isDamage } from '../src/search/findings/fault-names.ts';
import type { Finding } from '../src/search/findings/findings.ts';
import type { KnownFinding } from '../src/search/findings/known-findings.ts';
import { unsynced } from '../src/search/findings/lost-files.ts';
import { keyAfter } from '../src/search/findings/symptoms.ts';
import { Store } from '../src/store/store.ts';

const SEEDS = 10;

const directory = mkdtempSync(join(tmpdir(), 'momus-grouping-'));
const store = new Store(directory);
store.prepare();
const executor = localExecutor(new RunPool({ threads: 1 }));

/** The violations that a campaign finds under the nemeses that expose the bug. */
async function findingsOf(
  system: string,
  bug: string,
  first: number,
  known?: readonly KnownFinding[],
): Promise<Finding[]> {
  const cells = [
    {
      resolved: resolveSpec({ system, bugs: [bug], seed: 1 }, registry),
      seeds: seedRange(first, first + SEEDS - 1),
    },
  ];
  const run = new CampaignRun({ name: 'grouping', cells, stop: {}, expect: 'valid' }, store, true, known);
  await run.perform(executor);
  return run.tally.findings.all.filter(({ valid }) => valid === false);
}

/** The identity that a finding would have if the campaign did not know the name of the seeded bug. */
function identityOf({ system, symptom, needs }: Finding): string {
  const key = keyAfter({ key: symptom }, needs.some(isDamage));
  const files = needs.filter((need) => need.startsWith(unsynced('')));
  const faults = identifyingFaults(needs.filter((need) => !files.includes(need)));
  return `${system}: ${key}, ${[...faults, ...files].join(' and ') || 'no fault'}`;
}

function described(finding: Finding): string {
  return `${identityOf(finding)} [${finding.kinds[0]}: ${finding.needs.join(', ')}]`;
}

const every = Number(process.argv[2] ?? 1);
const systems = Object.values(registry.systems).filter((system) => worldsOf(system)[0] === 'sim');
const counts: number[] = [];
const bugsOf = new Map<string, Set<string>>();
let reportedAgain = 0;
for (const { name, bugs } of systems.filter((_, i) => i % every === 0))
  for (const bug of Object.keys(bugs)) {
    const findings = await findingsOf(name, bug, 1);
    if (findings.length === 0) continue;
    const second = await findingsOf(
      name,
      bug,
      1 + SEEDS,
      findings.map(({ id, also }) => ({ id, also })),
    );
    const fresh = second.filter(({ status }) => status === 'new');
    counts.push(findings.length);
    reportedAgain += Number(fresh.length > 0);
    for (const identity of findings.map(identityOf))
      bugsOf.set(identity, (bugsOf.get(identity) ?? new Set()).add(bug));
    console.log(
      `${bug}: ${[...findings.map(described), ...fresh.map((one) => `NEW ${described(one)}`)].join('; ')}`,
    );
  }
await executor.close();
rmSync(directory, { recursive: true });

const shared = [...bugsOf.values()].filter(({ size }) => size > 1).length;
console.log(`\n${counts.length} bugs found within ${SEEDS} seeds`);
console.log(
  `findings per bug: median ${counts.toSorted((a, b) => a - b)[counts.length >> 1]}, at most ${Math.max(...counts)}`,
);
console.log(`findings that two bugs of one system share: ${shared} of ${bugsOf.size}`);
console.log(`bugs with a new finding in a second campaign: ${reportedAgain}`);
