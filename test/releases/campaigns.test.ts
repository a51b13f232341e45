// @module-tag slow
// @module-tag gate
// The files that campaigns of earlier releases keep for later campaigns.

import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { readKnownFindings } from '../../src/cli/flags/known-file.ts';
import { resolveSpec } from '../../src/core/spec/resolve.ts';
import { parseSite } from '../../src/core/world/sites.ts';
import { registry } from '../../src/run/registry.ts';
import { readLearned } from '../../src/search/campaign/learned/learned.ts';
import { SiteTables } from '../../src/search/explore/site-tables.ts';
import { POSTGRES, REDIS, TRACING } from '../suite/requirements.ts';
import { nightlyUnless } from '../suite/tags.ts';
import { keepWarm, textAt } from '../suite/warm-commands.ts';
import { copyOf, LAST_RELEASE, RELEASES, STORES } from './copy-of.ts';

keepWarm();

/** Each campaign file, with the IDs of the findings that it must reach, and the programs that it needs. */
const CAMPAIGNS = [
  { name: 'small', ids: ['1098e4cf'], isQuick: true },
  { name: 'written', ids: ['45f3e137'], isQuick: true },
  { name: 'gossip', ids: ['bc25215c'] },
  { name: 'primary', ids: ['1979afc9', '789462f7'] },
  { name: 'files', ids: ['c1635ce3', '408301f2'] },
  { name: 'postgres', ids: ['52a65574', '3891565f'], needs: [TRACING, POSTGRES] },
  { name: 'redis', ids: ['715e90e8', '0c319332'], needs: [TRACING, REDIS] },
];

const WITH_KNOWN = RELEASES.filter((release) => existsSync(join(STORES, release, 'known.yaml')));

async function expectKnown(release: string, name: string, ids: readonly string[]): Promise<void> {
  const [project, campaign] = [copyOf(release), `${name}.campaign.yaml`];
  // The changelog's upgrade step, for runs without a recovery period.
  if (name === 'small') appendFileSync(join(project, campaign), 'accept: { nothing-checked: only safety }\n');
  // This test pauses a host without processes.
  if (name === 'written')
    appendFileSync(join(project, campaign), 'accept: { no-fault: only power losses }\n');
  const flags = ['--known', 'known.yaml', '--no-report', '--threads', '1'];
  const { code, text } = await textAt(project, 'campaign', campaign, ...flags);
  expect(code, text).toBe(0);
  for (const id of ids) expect(text.split('known findings not seen')[0]).toContain(id);
}

for (const { name, ids, isQuick = false, needs = [] } of CAMPAIGNS)
  test.runIf(needs.every(({ isMet }) => isMet()))(
    `the known findings of ${LAST_RELEASE} still cover the campaign ${name}`,
    { timeout: 600_000, ...nightlyUnless(isQuick) },
    () => expectKnown(LAST_RELEASE, name, ids),
  );

test('the oldest known findings still match, also under a former ID', () =>
  expectKnown(WITH_KNOWN[0]!, 'written', ['f77d8576']));

test('what campaigns of 0.10.0 learned, and the finding that it accepted, still open', () => {
  const from = join(STORES, '0.10.0');
  expect(readLearned(join(from, 'store'), 'etcd-2e552b')).toMatchObject({ campaigns: 1, failures: [] });
  expect(readLearned(join(from, 'nights'), 'shards.mjs-b3c431')).toMatchObject({
    campaigns: 1,
    failures: [{ id: '4a83b343' }],
  });
  expect(readKnownFindings(join(from, 'accepted.yaml'))).toMatchObject([
    { id: '4a83b343', reason: 'move loses data', link: 'https://example.com/bugs/1' },
  ]);
});

describe.each(WITH_KNOWN)('release %s', (release) => {
  test('the known findings open', () => {
    expect(readKnownFindings(join(STORES, release, 'known.yaml'))).toContainEqual(
      expect.objectContaining({ id: '1098e4cf' }),
    );
  });

  test('the table of sites informs new runs, and keeps its trials when it is saved again', () => {
    const store = join(copyOf(release), 'store');
    const read = (directory: string): Record<string, { trials: object }> =>
      JSON.parse(readFileSync(join(store, directory, 'etcd.json'), 'utf8')).sites;
    const trialsIn = (sites: ReturnType<typeof read>) =>
      Object.entries(sites).map(([name, { trials }]) => [name, trials]);
    const stored = read(existsSync(join(store, 'learned')) ? 'learned/sites' : 'sites');
    // Steps that differ only in their number share an ID, and so one count.
    const tried = Object.values(Object.groupBy(Object.keys(stored), (name) => parseSite(name).id))
      .flatMap((names) => (names!.length === 1 ? names! : []))
      .filter((name) => Object.keys(stored[name]!.trials).length > 0);
    expect(tried).not.toEqual([]);

    const { spec } = resolveSpec(
      {
        system: 'etcd',
        world: 'virtual',
        nemeses: ['sites', 'recoveries'].map((name) => ({ name, parameters: {} })),
        seed: 1,
      },
      registry,
    );
    const tables = new SiteTables(store);
    const { triedSites } = tables.inform(spec);
    expect(tried.filter((name) => !/[1-9]/.test(triedSites![parseSite(name).id]!))).toEqual([]);
    tables.add(spec, []);
    tables.save();
    expect(trialsIn(read('learned/sites'))).toEqual(trialsIn(stored));
  });
});
