// @module-tag slow
import { expect, test } from 'vitest';
import { resolveSpec } from '../../../src/core/spec/resolve.ts';
import type { SpecInput } from '../../../src/core/spec/schema.ts';
import { randomOf } from '../../../src/core/world/random.ts';
import { integrityOf, integrityVerdict } from '../../../src/run/perform/integrity.ts';
import { runSpec } from '../../../src/run/perform/run-spec.ts';
import { registry } from '../../../src/run/registry.ts';
import { checkIntegrity } from '../../../src/worlds/servers/integrity.ts';
import { Maintainer } from '../../../src/worlds/servers/maintainer.ts';
import { ETCD, TRACING } from '../../suite/requirements.ts';

const canRun = TRACING.isMet() && ETCD.isMet();

function etcd(input: Omit<SpecInput, 'system' | 'seed'>) {
  return resolveSpec(
    { system: 'etcd', world: 'virtual', nodes: 1, seed: 1, rate: 15, settle: 0, ...input },
    registry,
  );
}

test.runIf(canRun)(
  'etcd is compacted and restarted, and then passes its integrity check',
  { timeout: 300_000 },
  async () => {
    const faults = [
      { at: 1e9, kind: 'maintenance/run', node: 'n1', operation: 'compact' },
      { at: 1.5e9, kind: 'maintenance/restart', node: 'n1' },
    ] as const;
    const { history, outcome } = await runSpec(
      etcd({ workload: 'register', timeLimit: 5e9, script: { faults } }),
    );
    const events = Array.from({ length: history.length }, (_, i) => history.op(i));
    expect(events.filter(({ f }) => f === 'maintenance/done').map(({ value }) => value)).toEqual(
      ['compact', 'restart'].map((operation) => ({ operation })),
    );
    expect(events.map(({ f }) => f)).not.toContain('process/exit');
    expect(outcome.verdicts.find(({ checker }) => checker === 'integrity')).toMatchObject({
      valid: true,
      counts: { passed: 1 },
    });
    expect(outcome.valid).toBe(true);
  },
);

test.runIf(canRun)('a directory without the server is rejected, as a version and as an upgrade', async () => {
  const version = import.meta.dirname;
  await expect(runSpec(etcd({ systemParameters: { version } }))).rejects.toThrow('has no etcd');
  const nemeses = [{ name: 'maintenance', parameters: { kinds: 'upgrade', version } }];
  await expect(runSpec(etcd({ nemeses }))).rejects.toThrow('has no etcd');
  await expect(runSpec(etcd({ upgradeFrom: '/usr' }))).rejects.toThrow('would change nothing');
});

test('an unknown operation, or a system without servers, is rejected', async () => {
  const nemeses = [{ name: 'maintenance', parameters: { operations: 'compakt' } }];
  expect(() => etcd({ nemeses })).toThrow('unknown operation "compakt"');
  const raft = resolveSpec(
    { system: 'raft', seed: 1, nemeses: [{ name: 'maintenance', parameters: {} }] },
    registry,
  );
  await expect(runSpec(raft)).rejects.toThrow('maintenance needs a system of real servers');
});

test('a finding of an integrity check is a violation, and a rejection is a blind spot', async () => {
  const checks = {
    good: { about: '', check: async () => null },
    bad: { about: '', check: async () => 'two replicas differ' },
    broken: { about: '', check: () => Promise.reject(new Error('no response')) },
  };
  expect(
    integrityVerdict(
      await checkIntegrity(checks, {
        members: [],
        abandoned: new Set(),
        node: () => ({ gone: false }) as never,
        run: async () => '',
      }),
    ),
  ).toMatchObject({
    valid: false,
    anomalies: [{ kind: 'corrupt-state', message: 'The integrity check "bad" failed: two replicas differ' }],
    vacuous: ['the integrity check "broken" could not be completed: Error: no response'],
    counts: { passed: 1 },
  });
});

test('corruption that an operation reports is a violation, even if the run ends before its integrity checks', async () => {
  const integrity = integrityOf({} as never);
  expect(integrity.verdicts()).toEqual([]);
  const maintainer = new Maintainer({
    cluster: {
      members: ['n1'],
      versions: {},
      held: new Set(),
      node: () => ({ location: 'n1', processes: { alive: true } }),
    } as never,
    deployment: {
      maintenance: {
        reindex: { about: '', run: async (_, step) => step.reportCorruption('a row is missing') },
      },
    },
    shutdowns: { async enforceBound() {} } as never,
    random: randomOf(1),
    replaceDirectory: () => ['true'],
    sync() {},
    keepsWaiting: () => false,
    report: (observation) => integrity.onEvent({ ...observation, index: 7 } as never),
  });
  maintainer.begin({ kind: 'maintenance/run', node: 'n1', operation: 'reindex' });
  await maintainer.finish();
  const message = 'The operation "reindex" on n1 found corrupt data: a row is missing';
  expect(integrity.verdicts()).toMatchObject([
    { valid: false, anomalies: [{ kind: 'corrupt-state', message, ops: [7] }] },
  ]);
});

test.runIf(canRun)('an operation that is aimed at an event waits for it', async () => {
  const aim = { on: 'after-sync', nth: 1_000, within: 0.5e9 };
  const faults = [
    { at: 0.1e9, kind: 'maintenance/run', node: 'n1', operation: 'defragment', ...aim },
  ] as const;
  const { history } = await runSpec(etcd({ workload: 'register', timeLimit: 1e9, script: { faults } }));
  const [begun, , done] = [...history].filter(({ f }) => f.startsWith('maintenance/'));
  expect(done?.f).toBe('maintenance/done');
  expect(done!.time - begun!.time).toBeGreaterThan(aim.within);
});
