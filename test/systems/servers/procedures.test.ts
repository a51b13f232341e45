// @module-tag slow
// @module-tag traced
import { expect, test } from 'vitest';
import { resolveSpec } from '../../../src/core/spec/resolve.ts';
import type { SpecInput } from '../../../src/core/spec/schema.ts';
import type { ScriptedFault } from '../../../src/core/spec/script.ts';
import { runSpec } from '../../../src/run/perform/run-spec.ts';
import { registry } from '../../../src/run/registry.ts';
import { ETCD, MARIADB, MONGOD, POSTGRES, program, REDIS, TRACING } from '../../suite/requirements.ts';

const OPTIONS = { timeout: 300_000 };
const NIGHTLY = { ...OPTIONS, tags: ['nightly'] };

/** Runs a procedure on the last node while n1 crashes, and expects a valid run. Returns the nodes whose data it has replaced. */
async function replacedBy(
  operation: string,
  input: Omit<SpecInput, 'seed'> & { readonly system: string },
  more: readonly ScriptedFault[] = [],
) {
  // A script's times include the boot, and a backup before the first write would be empty.
  const at = input.system === 'mongodb' ? 4e9 : 1e9;
  const start = { at, node: `n${input.nodes}` };
  const faults: ScriptedFault[] = [
    operation === 'wipe'
      ? { ...start, kind: 'maintenance/wipe' }
      : { ...start, kind: 'maintenance/procedure', operation },
    { at: at + 0.05e9, kind: 'process/kill', node: 'n1' },
    { at: at + 0.5e9, kind: 'process/start', node: 'n1' },
    ...more,
  ];
  const common = {
    world: 'virtual',
    workload: 'set',
    seed: 1,
    rate: 15,
    timeLimit: 3e9,
    settle: 0.5e9,
  } as const;
  const { history, outcome } = await runSpec(
    resolveSpec({ ...common, ...input, script: { faults } }, registry),
  );
  expect(outcome.verdicts.flatMap(({ anomalies }) => anomalies)).toEqual([]);
  expect(outcome.valid).toBe(true);
  // A restore that leaves no data is only a blind spot.
  expect(JSON.stringify(outcome.verdicts)).not.toContain('no data survived');
  const events = [...history].filter(({ process }) => process === 'nemesis');
  const done = events.filter(({ f }) => f === 'maintenance/done').map(({ value }) => value);
  expect(done).toContainEqual({ operation });
  for (const fault of more)
    if ('operation' in fault) expect(done).toContainEqual({ operation: fault.operation });
  const replacements = events.filter(
    ({ value }) => (value as { replacesData?: boolean } | null)?.replacesData,
  );
  return [...new Set(replacements.map(({ node }) => node))];
}

test.runIf(TRACING.isMet() && REDIS.isMet())(
  'a restore of Redis may drop a user that was added after the backup',
  OPTIONS,
  async () => {
    const systemParameters = { standalone: true, settings: 'aclfile=users.acl' };
    const addUser = { at: 2.5e9, kind: 'maintenance/run', node: 'n1', operation: 'add-user' } as const;
    expect(
      await replacedBy('restore-backup', { system: 'redis-sentinel', nodes: 1, systemParameters }, [addUser]),
    ).toEqual(['n1']);
  },
);

test.runIf(TRACING.isMet() && ETCD.isMet())('an etcd member is replaced', OPTIONS, async () => {
  expect(await replacedBy('replace-member', { system: 'etcd', nodes: 3 })).toEqual(['n3']);
});

test.runIf(TRACING.isMet() && ETCD.isMet())('etcd is rebuilt from one member', NIGHTLY, async () => {
  expect(await replacedBy('force-new-cluster', { system: 'etcd', nodes: 3 })).toEqual(['n1', 'n2']);
});

test.runIf(TRACING.isMet() && program('nats-server').isMet())(
  'a wiped NATS server catches up',
  NIGHTLY,
  async () => {
    expect(
      await replacedBy('wipe', {
        system: 'nats',
        nodes: 5,
        timeLimit: 12e9,
        systemParameters: { reads: 'confirmed' },
      }),
    ).toEqual(['n5']);
  },
);

test.runIf(TRACING.isMet() && POSTGRES.isMet())(
  'PostgreSQL is restored from a cold backup',
  NIGHTLY,
  async () => {
    expect(await replacedBy('restore-backup', { system: 'postgres', nodes: 1 })).toEqual(['n1']);
  },
);

test.runIf(TRACING.isMet() && POSTGRES.isMet())(
  'a PostgreSQL standby is rebuilt although it loses power',
  NIGHTLY,
  async () => {
    const systemParameters = { replication: 'streaming' };
    const outage = { at: 1.6e9, kind: 'disk/lose-unsynced', node: 'n2', fate: 'lost' } as const;
    expect(
      await replacedBy('rebuild-standby', { system: 'postgres', nodes: 2, systemParameters }, [outage]),
    ).toEqual(['n2']);
  },
);

const ZOOKEEPER = program('/usr/share/zookeeper/bin/zkServer.sh', 'zookeeper');
const LEAN_JVM = { settings: 'admin.enableServer=false;-XX:TieredStopAtLevel=1;preAllocSize=16' };

for (const [system, operation, requirement, nodes, systemParameters, replaced] of [
  ['zookeeper', 'replace-data', ZOOKEEPER, 3, LEAN_JVM, ['n3']],
  ['mariadb-galera', 'rebuild-cluster', MARIADB, 3, { settings: 'innodb_log_file_size=8M' }, ['n1', 'n2']],
  ['mongodb', 'restore-backup', MONGOD, 3, {}, ['n1', 'n2', 'n3']],
  // This restore replaces single files instead of data directories.
  ['redis-cluster', 'restore-backup', REDIS, 6, {}, []],
] as const)
  test.runIf(TRACING.isMet() && requirement.isMet())(
    `${system} works after ${operation}`,
    { ...NIGHTLY, timeout: 600_000 },
    async () => {
      expect(await replacedBy(operation, { system, nodes, systemParameters })).toEqual(replaced);
    },
  );
