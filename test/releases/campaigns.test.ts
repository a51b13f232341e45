// @module-tag slow
// @module-tag gate
// The files that campaigns of earlier releases keep for later campaigns.
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { resolveSpec } from '../../src/core/spec/resolve.ts';
import { parseSite } from '../../src/core/world/sites.ts';
import { SiteTables } from '../../src/run/explore/site-tables.ts';
import { registry } from '../../src/run/registry.ts';
import { keepWarm, textAt } from '../suite/warm-commands.ts';
import { copyOf } from './copy-of.ts';

keepWarm();

describe.each(['0.4.0', '0.5.0', '0.6.0', '0.7.0', '0.8.0'])('release %s', (release) => {
  test.each([
    ['small', '1098e4cf'],
    ['written', 'f77d8576'],
  ])('the known-findings file still covers the finding of the campaign %s', async (name, id) => {
    const flags = ['--known', 'known.yaml', '--no-report', '--threads', '1'];
    const { code, text } = await textAt(copyOf(release), 'campaign', `${name}.campaign.yaml`, ...flags);
    expect({ code, text }).toEqual({ code: 0, text: expect.stringContaining(`known findings ${id}`) });
  });

  test('the table of sites informs new runs, and keeps its trials when it is saved again', () => {
    const store = join(copyOf(release), 'store');
    const read = (): Record<string, { trials: object }> =>
      JSON.parse(readFileSync(join(store, 'sites/etcd.json'), 'utf8')).sites;
    const trialsIn = (sites: ReturnType<typeof read>) =>
      Object.entries(sites).map(([name, { trials }]) => [name, trials]);
    const stored = read();
    const tried = Object.keys(stored).filter((name) => Object.keys(stored[name]!.trials).length > 0);
    expect(tried).not.toEqual([]);

    const { spec } = resolveSpec(
      { system: 'etcd', world: 'virtual', nemeses: [{ name: 'sites', parameters: {} }], seed: 1 },
      registry,
    );
    const tables = new SiteTables(store);
    const { triedSites } = tables.inform(spec);
    expect(tried.filter((name) => !/[1-9]/.test(triedSites![parseSite(name).id]!))).toEqual([]);
    tables.add(spec, []);
    rmSync(join(store, 'sites/etcd.json'));
    tables.save();
    expect(trialsIn(read())).toEqual(trialsIn(stored));
  });
});
