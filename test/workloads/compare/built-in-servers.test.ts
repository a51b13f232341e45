// @module-tag slow
import { describe, expect, test } from 'vitest';
import { resolveSpec, type SystemTest } from '../../../src/core/spec/resolve.ts';
import { randomOf } from '../../../src/core/world/random.ts';
import { runSpec } from '../../../src/run/perform/run-spec.ts';
import { registry } from '../../../src/run/registry.ts';
import { ETCD, POSTGRES, PYTHON, REDIS, SQLITE, TRACING } from '../../suite/requirements.ts';
import { nightlyUnless } from '../../suite/tags.ts';

function resolved(system: string, systemParameters: Record<string, string> = {}): SystemTest {
  const faults = [
    { at: 1.5e9, kind: 'disk/lose-unsynced', node: 'n1', fate: 'lost' },
    { at: 1.6e9, kind: 'process/start', node: 'n1' },
  ] as const;
  const load = { nodes: 1, rate: 30, timeLimit: 3e9, settle: 0, syncAtStart: true, script: { faults } };
  const input = { system, systemParameters, workload: 'compare', world: 'virtual', seed: 1 } as const;
  return resolveSpec({ ...input, ...load }, registry);
}

describe.each([
  ['redis-sentinel', { standalone: 'true' }, [REDIS]],
  ['sqlite', {}, [PYTHON, SQLITE]],
  ['postgres', {}, [POSTGRES]],
  ['etcd', {}, [ETCD]],
] as const)('%s', (system, parameters, needs) => {
  test.runIf([TRACING, ...needs].every((need) => need.isMet()))(
    'equals its reference node across a power loss and a restart',
    { timeout: 300_000, ...nightlyUnless(system !== 'postgres') },
    async () => {
      const { outcome } = await runSpec(resolved(system, parameters));
      const { counts, vacuous } = outcome.verdicts.find(({ checker }) => checker === 'compare')!;
      expect(outcome.valid).toBe(true);
      expect(vacuous).toEqual([]);
      expect(counts.responses).toBeGreaterThan(10);
      expect(counts.contents).toBeGreaterThan(0);
      expect(counts.dumps).toBe(1);
    },
  );
});

test.each([
  ['redis-sentinel', { standalone: 'true', settings: 'appendfsync=everysec' }],
  ['sqlite', { settings: 'synchronous=NORMAL' }],
  ['postgres', { settings: 'synchronous_commit=off' }],
  ['mysql', { settings: 'sync_binlog=0' }],
  ['etcd', { settings: 'auto-compaction-retention=1' }],
])('%s with %j is not compared with a reference node', (system, parameters) => {
  const { checks } = resolved(system, parameters).workloadOptions.api!;
  expect(checks).not.toHaveLength(0);
  expect(checks).not.toContain('reference');
});

test('requests are printed for the tools of their server', () => {
  const format = (system: string, request: object, parameters = {}) =>
    resolved(system, parameters).workloadOptions.api!.format!({ command: '', ...request });
  expect(
    format('redis-sentinel', { lines: [['MULTI'], ['SET', 'a b', "\0'", '']] }, { standalone: 'true' }),
  ).toBe(`MULTI\nSET 'a b' "\\x00'" ''`);
  expect(format('sqlite', { statements: ['BEGIN', 'COMMIT'] })).toBe('BEGIN;\nCOMMIT;');
  expect(format('etcd', { command: 'Put', body: { key: 'a', value: 'v', lease: '26' }, user: 'u0' })).toBe(
    'etcdctl --user=u0:u0 put a v --lease=1a',
  );
  expect(format('etcd', { command: 'Range', body: { key: 'a', min_mod_revision: 2 } })).toBe(
    `curl localhost:2379/v3/kv/range -d '{"key":"YQ==","min_mod_revision":2}'`,
  );
});

test('statements that a crash may leave half done are generated only without a reference node', () => {
  const { commands, requests } = resolved('postgres').workloadOptions.api!;
  const generated = (hasReference: boolean) => {
    const context = { commands: commands as string[], descriptions: {}, responses: new Map(), hasReference };
    const iterator = requests({ ...context, random: randomOf(1) });
    return JSON.stringify(Array.from({ length: 500 }, () => iterator.next().value));
  };
  expect(generated(false)).toContain('CONCURRENTLY');
  expect(generated(true)).not.toContain('CONCURRENTLY');
});
