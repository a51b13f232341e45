import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { Anomaly } from '../../checkers/checker.ts';
import { HistoryBuilder } from '../../histories/builder.ts';
import { FAULT_KINDS } from '../../src/core/faults/kinds.ts';
import { resolveSpec } from '../../src/core/spec/resolve.ts';
import { faultName, operationIn } from '../../src/findings/fault-names.ts';
import { allows, serverVersionOf, upstreamBugOf, weaknessesOf } from '../../src/findings/upstream.ts';
import { registry } from '../../src/run/registry.ts';
import { temporaryFolder } from '../histories/temporary.ts';

const temporary = temporaryFolder();

function etcdIn(version: string): string {
  const directory = temporary(`etcd-${version}`);
  mkdirSync(`${directory}/bin`, { recursive: true });
  writeFileSync(`${directory}/bin/etcd`, `#!/bin/sh\necho etcd Version: ${version}`, { mode: 0o755 });
  return directory;
}

const testOf = (system: string, systemParameters = {}) =>
  resolveSpec({ system, systemParameters, seed: 1 }, registry);

type Step = readonly [f: string, argument: unknown, result?: unknown];

function historyOf(steps: readonly Step[]) {
  const builder = new HistoryBuilder();
  for (const [time, [f, argument, result]] of steps.entries()) {
    const process = f.includes('/') ? 'nemesis' : 0;
    builder.append({ time, process, type: 'invoke', f, value: argument });
    builder.append({ time, process, type: process === 0 ? 'ok' : 'info', f, value: result ?? argument });
  }
  return builder.build();
}

function labelOf(version: string, steps: readonly Step[], anomaly: Omit<Anomaly, 'ops'>, previous?: string) {
  const etcd = testOf('etcd', { version: etcdIn(version) });
  const spec = { ...etcd.spec, ...(previous && { upgradeFrom: etcdIn(previous) }) };
  return upstreamBugOf(etcd, spec, anomaly.kind, { ...anomaly, ops: [] }, historyOf(steps));
}

const KILL: Step = ['process/kill', { node: 'n1' }];
const COMPACT: Step = ['maintenance/run', { node: 'n1', operation: 'compact' }];
const GAP = { kind: 'watch-gap', message: 'But it had skipped the deletion of "k2" at revision 35.' };

test.each([
  ['3.3.27', undefined],
  ['3.4.9', '3.4.34'],
  ['3.4.34', undefined],
  ['3.5.0', '3.5.16'],
  ['3.5.16', undefined],
])('a bug in etcd %s names the fixed release of that branch: %s', (version, fixedIn) => {
  expect(serverVersionOf(testOf('etcd', { version: etcdIn(version) }))).toBe(version);
  expect(labelOf(version, [COMPACT], GAP)?.fixedIn).toBe(fixedIn);
});

test('an upgrade has the bugs of its previous release', () => {
  expect(labelOf('3.5.30', [COMPACT], GAP, '3.4.23')?.link).toContain('/18089');
});

test('a failure with another message or without the fault has no label', () => {
  expect(labelOf('3.4.23', [KILL], GAP)).toBeUndefined();
  expect(labelOf('3.4.23', [COMPACT], { ...GAP, message: 'it had skipped the write of 1' })).toBeUndefined();
});

test('a bug can require an earlier operation, and exclude faults', () => {
  const unequal = { kind: 'unequal-replicas', message: 'store revision is 2 instead of 1' };
  const request = { command: 'Txn', body: { success: [{ request_range: { revision: 19 } }] } };
  const rejected: Step = [
    'request',
    request,
    { response: { error: 'required revision is a future revision' } },
  ];
  expect(labelOf('3.6.0', [rejected], unequal)?.link).toContain('/18667');
  expect(labelOf('3.6.0', [['request', request]], unequal)).toBeUndefined();
  expect(labelOf('3.6.0', [rejected, KILL], unequal)).toBeUndefined();
});

test('a bug without versions needs no version of the server', () => {
  const zookeeper = testOf('zookeeper');
  const crash = { kind: 'crashed', message: 'The current epoch, 0, is older than the last zxid', ops: [] };
  expect(upstreamBugOf(zookeeper, zookeeper.spec, 'crashed', crash, historyOf([KILL]))?.link).toContain(
    '/1109',
  );
});

const EMPTY = 'FATAL:  lock file "postmaster.pid" is empty';

test.each<[string, string, Step[], boolean]>([
  ['crashed', EMPTY, [KILL], true],
  ['crashed', EMPTY, [], false],
  ['unresponsive', '', [KILL, ['process/not-ready', `patroni: ${EMPTY}`]], true],
  ['unresponsive', '', [KILL, ['process/not-ready', 'patroni: waiting']], false],
])('PostgreSQL is %s (%s) after %j because of its empty lock file: %s', (kind, message, steps, expected) => {
  const postgres = testOf('postgres');
  const anomaly = { kind, message, ops: [] };
  expect(
    weaknessesOf(postgres, postgres.spec).some((one) => allows(one, kind, anomaly, historyOf(steps))),
  ).toBe(expected);
});

test.each([
  [3, ['n1'], false],
  [3, ['n1', 'n1'], false],
  [3, ['n1', 'n2'], true],
  [1, ['n1'], true],
])('on %i Kafka nodes, power losses of %j excuse a lost message: %s', (nodes, struck, expected) => {
  const kafka = resolveSpec({ system: 'kafka', nodes, seed: 1 }, registry);
  const history = historyOf(
    struck.flatMap((node): Step[] => [
      ['disk/lose-unsynced', { node }],
      ['process/start', { node }],
    ]),
  );
  const anomaly = { kind: 'lost-write', message: '', ops: [] };
  expect(weaknessesOf(kafka, kafka.spec).some((one) => allows(one, 'lost data', anomaly, history))).toBe(
    expected,
  );
});

test('the bugs of built-in servers name faults and reports that exist', () => {
  const faults = FAULT_KINDS.map((kind) => faultName(kind, {}));
  for (const system of Object.values(registry.systems))
    for (const { link, after = [], without = [] } of system.upstreamBugs?.({}) ?? []) {
      expect(link.startsWith('https://') || existsSync(link.replace(/#.*/, '')), link).toBe(true);
      for (const name of [...after, ...without]) if (!operationIn(name)) expect(faults).toContain(name);
    }
});
