// @module-tag slow
// @module-tag node-internals
import { expect, test } from 'vitest';
import { seedRange } from '../../../src/core/spec/campaign/seed-plan.ts';
import { problemWithMaintenance } from '../../../src/core/world/maintenance-rules.ts';
import { registryWith } from '../../../src/run/user-files/registry-with.ts';
import { generalCampaign } from '../../../src/search/campaign/general/general-campaign.ts';
import { eachAlternativeOf } from '../../search/campaign/fake-executor.ts';
import { runStore, STORE } from './run-store.ts';

const wipe = (node: string, at: number) => ({ at, kind: 'maintenance/wipe', node }) as const;
const SINGLE = { nodes: 1, timeLimit: 2e9, rate: 8 };

test('wiped nodes catch up, and their counters may start again', async () => {
  const faults = [
    { at: 0.5e9, kind: 'maintenance/restart', node: 'n1' } as const,
    wipe('n1', 1.5e9),
    wipe('n2', 3e9),
  ];
  const { outcome, events } = await runStore('', { nodes: 2, timeLimit: 4e9, script: { faults } });
  expect(events('done').map(({ node }) => node)).toEqual(['n1', 'n1', 'n2']);
  expect(outcome.counts).toMatchObject({ wipes: 2, 'procedure:move': 0 });
  expect(outcome.valid).toBe(true);
});

test('a wipe does not excuse lost writes', async () => {
  const operations = [{ at: 0.5e9, thread: 0, node: 'n1', f: 'add', value: 1 }];
  const script = { operations, faults: [wipe('n1', 1e9), wipe('n2', 3e9)] };
  const { anomalies } = await runStore('', { nodes: 2, script }, 'forgetful');
  expect(anomalies.map(({ kind }) => kind)).toContain('lost');
});

test('a node that never catches up fails the run, and no other node is wiped meanwhile', async () => {
  const script = { faults: [wipe('n1', 1e9), wipe('n2', 3e9)] };
  const { anomalies, events } = await runStore('', { nodes: 2, script }, 'behind');
  expect(anomalies).toMatchObject([{ kind: 'procedure-stuck', subtype: 'wipe: catch up' }]);
  expect(events('step').map(({ node }) => node)).not.toContain('n2');
});

test('wipes beyond the declared tolerance are rejected', async () => {
  await expect(runStore('wipe', {}, 'intolerant')).rejects.toThrow('does not set toleratesWipes');
  await expect(runStore('wipe', { nodes: 1 })).rejects.toThrow('several nodes');
  await expect(runStore('', { script: { faults: [wipe('front1', 1e9)] } }, 'roles')).rejects.toThrow(
    'does not apply',
  );
  const faults = [wipe('n1', 1e9), { at: 2e9, kind: 'process/kill', node: 'n2', forever: true } as const];
  await expect(runStore('', { script: { faults } })).rejects.toThrow('permanent kills');
  expect(problemWithMaintenance({ toleratesWipes: true })).toContain('caughtUp');
});

test('an operator sometimes gives up at a failed step, and starts the stopped node again', async () => {
  const nemeses = [
    {
      name: 'maintenance',
      parameters: { kinds: 'procedure', procedures: 'move', interval: '200ms', duration: '200ms' },
    },
  ];
  const { outcome, events } = await runStore('', { ...SINGLE, timeLimit: 4e9, nemeses }, 'abandoned');
  const ends = events('done').map(({ value }) => (value as { abandonedAt?: string }).abandonedAt);
  expect(new Set(ends)).toEqual(new Set(['ask twice', undefined]));
  expect(outcome.valid).toBe(true);
});

test('a wipe may wait for a peer that needs a restart after a disk error', async () => {
  const faults = [{ at: 0.5e9, kind: 'disk/eio', node: 'n2', probability: 1 } as const, wipe('n1', 1e9)];
  const { anomalies, events, outcome } = await runStore(
    '',
    { nodes: 2, timeLimit: 2e9, script: { faults } },
    'fragile',
  );
  expect([anomalies, events('done').length]).toEqual([[], 1]);
  expect(JSON.stringify(outcome.verdicts)).toContain('Momus restarted n2');
});

test('a procedure keeps the data although kills interrupt it, and replays', async () => {
  const nemeses = [
    { name: 'maintenance', parameters: { kinds: 'procedure', procedures: 'move', interval: '1s' } },
    { name: 'kill', parameters: { interval: '400ms', duration: '50ms' } },
  ];
  const run = () => runStore('', { ...SINGLE, nemeses });
  const { outcome, events } = await run();
  expect(events('step').map(({ value }) => (value as { step: string }).step)).toEqual([
    'stop',
    'save',
    'erase',
    'restore',
    'start (moved)',
    'verify',
    'ready',
    'catch up',
  ]);
  expect(outcome.valid).toBe(true);
  expect((await run()).outcome.fingerprint).toBe(outcome.fingerprint);
});

test('a procedure that fails after erasing a node does not blame the servers for the loss', async () => {
  const { outcome } = await runStore('procedure,procedures=move', SINGLE, 'mistyped');
  expect(outcome.valid).toBe('unknown');
});

test.each([
  ['operated', true],
  ['operated in vain', false],
  ['operated by n1', 'unknown'],
])('a late step waits for the recovery by the module: %s', async (variant, valid) => {
  const faults = [{ at: 1e9, kind: 'maintenance/procedure', operation: 'move', node: 'n1' } as const];
  const { outcome } = await runStore('', { nodes: 2, timeLimit: 2e9, script: { faults } }, variant);
  expect(outcome.valid).toBe(valid);
  if (valid === 'unknown') expect(JSON.stringify(outcome.verdicts)).toContain('did not bring back n2');
});

test('a restore follows the final reads, and may lose writes', async () => {
  const { outcome, events } = await runStore('procedure,procedures=restore', SINGLE);
  expect(events('deferred', 'done')).toHaveLength(2);
  expect(outcome.valid).toBe(true);
});

test.each([
  ['move', 'stuck', 'procedure-stuck', 'move: verify'],
  ['restore', 'inventing', 'unexpected', 'after restore'],
  ['restore', 'damaged', 'corrupt-state', 'mode after restore'],
])('%s fails if it leaves the server %s', async (name, variant, kind, subtype) => {
  const { anomalies } = await runStore(`procedure,procedures=${name}`, SINGLE, variant);
  expect(anomalies).toMatchObject([{ kind, subtype }]);
});

test('after a restore, every node that served before must serve again', async () => {
  const { anomalies } = await runStore('procedure,procedures=restore', { ...SINGLE, nodes: 2 }, 'read-only');
  expect(anomalies).toMatchObject([{ message: expect.stringMatching(/every add failed on n\d/) }]);
});

const restoreAt = (at: number, variant: string) => {
  const faults = [{ at, kind: 'maintenance/procedure', operation: 'restore', node: 'n1' } as const];
  return runStore('', { ...SINGLE, script: { faults } }, variant);
};

test('a restore that brings back no earlier write does not pass', async () => {
  const { outcome } = await restoreAt(1.5e9, 'unrestored');
  expect(outcome.valid).toBe('unknown');
  expect(JSON.stringify(outcome.verdicts)).toContain('no data survived');
});

test('the general campaign draws exactly what the module permits', async () => {
  const registry = await registryWith({ system: STORE });
  const kindsOf = (variant: string, upgradeFrom?: string): string[] => {
    const [planned] = generalCampaign(registry, {
      system: STORE,
      parameters: { variant },
      upgradeFrom,
      seeds: seedRange(1, 1),
    }).tests;
    const nemeses = eachAlternativeOf(planned!).flatMap((spec) => spec.nemeses);
    const kinds = nemeses.flatMap(({ name, parameters }) =>
      name === 'maintenance' ? String(parameters.kinds) : [],
    );
    return [...new Set(kinds)].filter((kind) => kind !== 'restart').sort();
  };
  const all =
    'crash-upgrade full-stop-upgrade mixed-versions procedure rollback upgrade wipe wipe-in-quorum'.split(
      ' ',
    );
  expect(kindsOf('intolerant')).toEqual(['procedure']);
  expect(kindsOf('rollback', '../old')).toEqual(all);
  expect(kindsOf('roles', '../old')).toEqual(all.filter((kind) => kind !== 'rollback'));
});

test('a campaign begins only the procedures that change versions in the previous release', async () => {
  const [planned] = generalCampaign(await registryWith({ system: STORE }), {
    system: STORE,
    parameters: { variant: 'versioned' },
    upgradeFrom: '../old',
    seeds: seedRange(1, 1),
  }).tests;
  const drawn = eachAlternativeOf(planned!).flatMap(({ nemeses, upgradeFrom }) =>
    nemeses.flatMap(({ parameters: { procedures } }) => (procedures ? `${procedures} ${upgradeFrom}` : [])),
  );
  expect(new Set(drawn)).toEqual(new Set(['move ../old', 'restore undefined']));
});
