// @module-tag slow
import { expect, test } from 'vitest';
import type { NodeLocation } from '../../../../src/core/world/process-deployment.ts';
import { processesOf } from '../../../../src/systems/servers/mongodb/processes.ts';
import { entryPoints, SHARDS, seedList } from '../../../../src/systems/servers/mongodb/topology.ts';

const NODES: NodeLocation[] = [1, 2, 3].map((number) => ({
  id: `n${number}`,
  number,
  address: `127.0.0.${number}`,
  data: '/data',
  home: '/home',
}));

test('a sharded cluster has every replica set on every node, and two routers', () => {
  const names = NODES.map((node) => processesOf('sharded', [], node, NODES).map(({ name }) => name));
  const members = ['config-servers', 'shard-a', 'shard-b'];
  expect(names).toEqual([[...members, 'mongos'], [...members, 'mongos'], members]);
});

test('with roles, each node runs one server, and each replica set is one group', () => {
  const places = [
    ['config', 1],
    ['shard', 1],
    ['shard', 2],
    ['shard', 2],
    ['router', 1],
  ] as const;
  const nodes = places.map(([role, group], i) => ({
    ...NODES[0]!,
    role,
    group,
    number: i + 1,
    address: `127.0.0.${i + 1}`,
  }));
  const processes = nodes.flatMap((node) => processesOf('sharded', [], node, nodes));
  expect(processes.map(({ name }) => name)).toEqual([
    'config-servers',
    'shard-a',
    'shard-b',
    'shard-b',
    'mongos',
  ]);
  expect(processes.at(-1)!.command).toContain('config-servers/127.0.0.1:27019');
  expect(seedList(SHARDS[1]!, nodes)).toBe('shard-b/127.0.0.3:27028,127.0.0.4:27028');
  expect(entryPoints('sharded', nodes)).toEqual([{ address: '127.0.0.5', port: 27017 }]);
});

test('clients try their own node first, and in a sharded cluster only routers', () => {
  const tried = (topology: string) => entryPoints(topology, NODES, NODES[1]).map(({ address }) => address);
  expect(tried('replica-set')).toEqual(['127.0.0.2', '127.0.0.3', '127.0.0.1']);
  expect(tried('sharded')).toEqual(['127.0.0.2', '127.0.0.1']);
});

test("the user's settings replace the defaults", () => {
  const own = [
    ['--oplogSize', '8'],
    ['orphanCleanupDelaySecs', '9'],
  ] as const;
  const { command } = processesOf('replica-set', own, NODES[0]!, NODES)[0]!;
  expect(command.filter((word) => /oplogSize|orphanCleanup/.test(word))).toEqual([
    '--oplogSize=8',
    'orphanCleanupDelaySecs=9',
  ]);
  expect(command[command.indexOf('orphanCleanupDelaySecs=9') - 1]).toBe('--setParameter');
});
