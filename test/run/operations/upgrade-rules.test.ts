// @module-tag slow
// @module-tag node-internals
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { resolveSpec, type SystemTest } from '../../../src/core/spec/resolve.ts';
import { problemWithMaintenance } from '../../../src/core/world/maintenance-rules.ts';
import { registry } from '../../../src/run/registry.ts';
import { versionsOf, whyUnsupported } from '../../../src/run/worlds/upgrades.ts';
import { deployed } from '../../../src/search/campaign/general/subject.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { runStore } from './run-store.ts';

const temporary = temporaryFolder();
const SOURCE = readFileSync(join(import.meta.dirname, 'store/server.mjs'), 'utf8');
const SLOW_STOP = "process.on('SIGTERM', () => setTimeout(() => process.exit(0), 300));";

async function run(
  kinds: string,
  variant = '',
  input: Parameters<typeof runStore>[1] = {},
  code = SLOW_STOP,
) {
  const upgradeFrom = temporary(`release-${code.length}`);
  mkdirSync(upgradeFrom, { recursive: true });
  writeFileSync(join(upgradeFrom, 'server.mjs'), SOURCE + code);
  const system = join(import.meta.dirname, 'store/ruled.mjs');
  const result = await runStore(kinds, { system, upgradeFrom, ...input }, variant);
  const ended = (how: string) =>
    result.events(how).map(({ value }) => (value as { operation: string }).operation);
  return { ...result, ended, upgraded: result.events('version').map(({ node }) => node) };
}

const upgrade = (at: number, node: string) =>
  ({ at, kind: 'maintenance/upgrade', node, version: 'current' }) as const;
const kill = (at: number) => ({ at, kind: 'process/kill', node: 'n1' }) as const;
const start = (at: number) => ({ at, kind: 'process/start', node: 'n1' }) as const;

test('the leader is upgraded last, and the final step is retried', async () => {
  const { upgraded, ended, events, outcome, blindSpots } = await run('upgrade');
  expect(events('version', 'step').findIndex(({ f }) => f === 'maintenance/step')).toBe(3);
  expect([upgraded.length, upgraded.at(-1)]).toEqual([3, 'n1']);
  expect(ended('done')).toContain('upgrade.finalize');
  expect(blindSpots).not.toContain('upgrade');
  expect(outcome.valid).toBe(true);
});

test('the followers of an upgraded leader are upgraded after the faults, and the final step follows', async () => {
  const script = { faults: [upgrade(1e9, 'n2')] };
  const { upgraded, ended, outcome } = await run('', 'usurped', { script, timeLimit: 2e9 });
  expect(upgraded).toEqual(['n2', 'n1', 'n3']);
  expect(ended('done')).toContain('upgrade.finalize');
  expect(outcome.valid).toBe(true);
});

test('a mixed cluster in the supported order must recover as it is', async () => {
  const script = { faults: [upgrade(1e9, 'n2')] };
  const { upgraded, anomalies } = await run('', 'stalling', { script, timeLimit: 2e9 });
  expect(upgraded).toEqual(['n2']);
  expect(anomalies.map(({ kind }) => kind)).toEqual(['never-caught-up']);
});

test('a final step that never succeeds is stuck, and leaves the upgrade unfinished', async () => {
  const { anomalies, blindSpots } = await run('upgrade', 'unfinishable', { nodes: 1, timeLimit: 2e9 });
  expect(anomalies).toMatchObject([{ kind: 'procedure-stuck', subtype: 'upgrade.finalize: run' }]);
  expect(blindSpots).toContain('upgrade.finalize did not succeed');
});

test('needsCleanStop rules out crash-upgrade', async () => {
  await expect(run('crash-upgrade', 'clean')).rejects.toThrow('sets upgrade.needsCleanStop');
});

test.each([
  ['a clean stop', [upgrade(1e9, 'n1')], SLOW_STOP, ['n1']],
  ['a kill during the shutdown', [upgrade(1e9, 'n1'), kill(1.1e9), start(1.1e9)], SLOW_STOP, []],
  ['a shutdown that timed out', [upgrade(1e9, 'n1')], "process.on('SIGTERM', () => {});", []],
])('needsCleanStop decides whether a node is upgraded after %s', async (_, faults, code, nodes) => {
  const { upgraded } = await run('', 'clean', { script: { faults }, nodes: 1, timeLimit: 2e9 }, code);
  expect(upgraded).toEqual(nodes);
});

test.each([
  [true, 'upgrade must be an object, such as { leadersLast: true }'],
  [{ leaderLast: true }, 'upgrade has the unknown field "leaderLast" (did you mean "leadersLast"?)'],
  [{ finalize: 'kv finalize' }, 'upgrade needs a function in "finalize"'],
  [{ leadersLast: true }, 'upgrade.leadersLast needs the function "leads"'],
])('the rules %j are rejected', (rules, message) => {
  expect(problemWithMaintenance({ upgrade: rules })).toBe(message);
});

test.each([
  ['etcd', '3.5.20', '3.6.4', 'needs 3.5.32 or later'],
  ['etcd', '3.6.10', '3.7.0', 'needs 3.6.11 or later'],
  ['etcd', '3.4.30', '3.6.4', 'one minor version at a time'],
  ['etcd', '3.5.32', '3.6.4', 'supported'],
  ['etcd', '3.6.4', '3.6.11', 'supported'],
  ['etcd', '3.6.11', '3.7.0', 'supported'],
  ['mariadb-galera', '10.6.22', '10.11.14', 'state snapshot transfers'],
  ['mariadb-galera', '10.11.11', '10.11.14', 'supported'],
  ['mongodb', '4.2.6', '8.0.23', 'only from 7.0 or 7.3'],
  ['mongodb', '4.2.6', '5.0.3', 'only from 4.4'],
  ['mongodb', '5.1.1', '6.0.2', 'only from 5.0 or 5.3'],
  ['mongodb', '4.2.6', '4.2.15', 'supported'],
  ['mongodb', '4.2.6', '4.4.1', 'supported'],
  ['mongodb', '7.0.34', '8.0.23', 'supported'],
  ['mongodb', '8.0.23', '8.3.7', 'supported'],
  ['mysql', '5.7.24', '8.4.2', 'upgrade to 8.0 first'],
  ['mysql', '5.7.24', '8.0.33', 'supported'],
  ['mysql', '8.0.33', '9.6.0', 'upgrade to 8.4 first'],
  ['mysql', '8.0.33', '8.4.2', 'supported'],
  ['mysql', '8.4.2', '9.6.0', 'supported'],
  ['rabbitmq', '3.10.8', '4.2.5', 'skips a release series'],
  ['rabbitmq', '3.10.8', '3.12.13', 'skips a release series'],
  ['rabbitmq', '3.11.17', '3.12.13', 'needs 3.11.18 or later'],
  ['rabbitmq', '3.11.18', '3.12.13', 'supported'],
  ['rabbitmq', '3.12.13', '3.13.7', 'supported'],
  ['rabbitmq', '3.13.7', '4.2.5', 'supported'],
])('an upgrade of %s from %s to %s: %s', (system, from, to, reason) => {
  const [old, version] = [from, to].map((number) => {
    const directory = temporary(`${system}-${number}`);
    mkdirSync(join(directory, 'bin'), { recursive: true });
    mkdirSync(join(directory, 'conda-meta'), { recursive: true });
    writeFileSync(join(directory, `conda-meta/rabbitmq-server-${number}-h1_0.json`), '');
    for (const program of ['etcd', 'mariadbd', 'mongod', 'mysqld', 'rabbitmq-server'])
      writeFileSync(join(directory, 'bin', program), `#!/bin/sh\necho Version: ${number}`, { mode: 0o755 });
    return directory;
  });
  const spec = resolveSpec(
    { system, systemParameters: { version: version! }, seed: 1 },
    registry,
  ) as SystemTest;
  expect(whyUnsupported(spec, deployed(spec).deployment, old!)?.split(': ').at(-1) ?? 'supported').toContain(
    reason,
  );
});

test('a release may change only a program that the node does not start itself, as under Patroni', () => {
  const [upgradeFrom, installedIn] = ['old', 'new'].map((name) => {
    const directory = temporary(`supervised-${name}`);
    mkdirSync(join(directory, 'bin'), { recursive: true });
    writeFileSync(join(directory, 'bin/kv'), `#!/bin/sh\necho ${name}`, { mode: 0o755 });
    return directory;
  });
  const spec = resolveSpec({ system: 'etcd', upgradeFrom, seed: 1 }, registry) as SystemTest;
  const withRequirement = (neededBy?: string) => ({
    ...deployed(spec).deployment,
    requires: [
      { binary: 'kv', package: 'kv', installedIn: installedIn!, ...(neededBy && { neededBy }) },
      { binary: 'env', package: 'coreutils' },
    ],
    processes: () => [{ name: 'supervisor', command: ['env', 'kv'] as const }],
  });
  expect(versionsOf(spec, withRequirement('env'))![0]!.unchanged).toEqual([]);
  expect(() => versionsOf(spec, withRequirement())).toThrow('has no env');
});
