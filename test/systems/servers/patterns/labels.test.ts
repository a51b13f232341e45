import { writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { resolveSpec, type SystemTest } from '../../../../src/core/spec/resolve.ts';
import type { ProcessDeployment } from '../../../../src/core/world/process-deployment.ts';
import type { System } from '../../../../src/core/world/system.ts';
import { allows, upstreamBugOf, weaknessesOf } from '../../../../src/findings/upstream.ts';
import { registryWith } from '../../../../src/run/user-files/registry-with.ts';
import { historyWith } from '../../../checkers/story.ts';
import { temporaryFolder } from '../../../histories/temporary.ts';

const temporary = temporaryFolder();

const TORN_AOF =
  'Bad file format reading the append only file appendonly.aof.1.incr.aof: use ./redis-check-aof';
const RECOVERING = 'the database system is in recovery mode';
const EXPECTED_ID = 'Nats-Expected-Last-Msg-Id';

/** How a campaign lists an anomaly of a server version, after one event on one node. */
async function labelOf(server: string, kind: string, f: string, message: string): Promise<string> {
  const [system, version, ...parameters] = server.split(' ');
  const input = {
    system: system!,
    systemParameters: Object.fromEntries(parameters.map((one) => one.split(/=(.*)/))),
    seed: 1,
  };
  const original = resolveSpec(input, await registryWith(input)) as SystemTest;
  const binary = temporary(`${system}-${version}`);
  writeFileSync(binary, `#!/bin/sh\necho ${version}\n`, { mode: 0o755 });
  const requires = [{ binary, package: system!, version: [binary] as [string] }];
  const deploy: System['deploy'] = (options) => ({
    ...(original.system.deploy(options) as ProcessDeployment),
    requires,
  });
  const resolved = { ...original, system: { ...original.system, deploy } };
  const history = historyWith(
    { process: f.includes('/') ? 'nemesis' : 0, f, argument: { node: 'n1' }, from: 1 },
    { process: 1, f: 'read', from: 100 },
  );
  const anomaly = { kind, message, ops: [history.length - 1] };
  if (weaknessesOf(resolved, resolved.spec).some((weakness) => allows(weakness, kind, anomaly, history)))
    return 'documented';
  const bug = upstreamBugOf(resolved, resolved.spec, kind, anomaly, history);
  return bug === undefined ? 'new' : `upstream ${bug.fixedIn ?? 'open'}`;
}

test.each([
  ['kafka 4.0.1', 'lost data', 'disk/lose-unsynced', '', 'documented'],
  ['kafka 4.0.1 settings=eligible.leader.replicas.version=1', 'lost data', 'disk/lose-unsynced', '', 'new'],
  ['kafka 4.1.0', 'lost data', 'disk/lose-unsynced', '', 'new'],
  ['redis-sentinel 7.0.15 standalone=true', 'crashed', 'disk/eio', TORN_AOF, 'documented'],
  ['redis-cluster 7.0.15', 'crashed', 'disk/eio', TORN_AOF, 'documented'],
  ['redis-cluster 7.0.15', 'crashed', 'process/kill', TORN_AOF, 'new'],
  ['etcd 3.4.45', 'lock-without-lease', 'lock', '', 'upstream 3.5'],
  ['etcd 3.5.0', 'lock-without-lease', 'lock', '', 'new'],
  ['postgres 15.18 replication=async', 'lost data', 'process/kill', '', 'documented'],
  ['postgres 15.18 replication=async', 'lost data', 'add', '', 'new'],
  ['postgres 15.18 replication=async', 'corrupt-state', 'process/kill', '', 'new'],
  ['postgres 15.18 replication=sync', 'lost data', 'process/kill', '', 'new'],
  ['postgres 18.6', 'never-recovered', 'disk/eio', RECOVERING, 'upstream 18.7'],
  ['postgres 18.7', 'never-recovered', 'disk/eio', RECOVERING, 'new'],
  ['postgres 19.0', 'never-recovered', 'disk/eio', RECOVERING, 'new'],
  ['nats 2.14.0', 'Stream encountered write error', EXPECTED_ID, '', 'upstream open'],
  ['nats 2.14.0', 'Filestore encountered read error', 'disk/eio', '', 'documented'],
  ['nats 2.14.0', 'Filestore encountered read error', 'process/kill', '', 'new'],
])('on %s, %s after %s', async (server, kind, f, message, label) => {
  expect(await labelOf(server, kind, f, message)).toBe(label);
});
