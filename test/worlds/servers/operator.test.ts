// @module-tag slow
import { expect, test } from 'vitest';
import { SECOND } from '../../../src/core/world/nanos.ts';
import type { Observation } from '../../../src/core/world/world.ts';
import { Operator } from '../../../src/worlds/servers/operator.ts';
import { performOnProcesses } from '../../../src/worlds/servers/process-faults.ts';
import { ServerCluster, type ServerNode } from '../../../src/worlds/servers/server-cluster.ts';
import type { ServerProcesses } from '../../../src/worlds/servers/server-processes.ts';
import { Supervisor } from '../../../src/worlds/servers/supervisor.ts';

/** Processes that only remember with which command they run. */
class Remembered implements ServerProcesses {
  command: readonly string[] | null = null;
  readonly paused = false;

  get alive(): boolean {
    return this.command !== null;
  }

  start([server]: Parameters<ServerProcesses['start']>[0]): void {
    this.command = server!.command;
  }

  async kill(): Promise<boolean> {
    const was = this.alive;
    this.command = null;
    return was;
  }

  async stop(): Promise<void> {
    await this.kill();
  }

  pause(): void {}
  resume = () => false;
  run = async () => '';
  lastLines = () => [];
}

/** Three running nodes, whose commands name the members at their start, and an operator who gets these answers in turn; later ones are yes. */
async function clusterOf(...answers: (true | string | Error)[]) {
  const nodes = ['n1', 'n2', 'n3'].map((id, i): ServerNode<Remembered> => {
    const location = { id, number: i + 1, address: '127.0.0.1', data: '/data', home: '/home' };
    return { location, processes: new Remembered(), exit: null, gone: false };
  });
  const asked: string[] = [];
  const health = { isReady: (_node: string) => true };
  const reported: Observation[] = [];
  const hear = new Set<() => void>();
  const report = (observation: Observation) => {
    reported.push(observation);
    for (const listener of hear) listener();
  };
  const answer = async (what: string) => {
    asked.push(what);
    const given = answers.shift() ?? true;
    if (given instanceof Error) throw given;
    return given;
  };
  const cluster = new ServerCluster(
    nodes,
    {
      startsWithin: SECOND,
      ready: async ({ id }) => health.isReady(id),
      processes: (_, members) => [{ name: 'server', command: ['server', ...members.map(({ id }) => id)] }],
    },
    () => {},
  );
  await cluster.bootstrap();
  const vias: string[] = [];
  const changes = {
    leave: ({ id }: { id: string }, { via }: { via: { id: string } }) => {
      vias.push(via.id);
      return answer(`leave ${id}`);
    },
    join: ({ id }: { id: string }) => answer(`join ${id}`),
  };
  const has = (f: string, node: string) => reported.some((one) => one.f === f && one.node === node);
  return {
    cluster,
    operator: new Operator({ cluster, changes, report, sync() {} }),
    changes,
    vias,
    asked,
    reported,
    health,
    /** Resolves once this has been reported. */
    when: (f: string, node: string) =>
      new Promise<void>((resolve) => {
        const look = () => has(f, node) && resolve();
        hear.add(look);
        look();
      }),
  };
}

test('nobody starts a node that has left the cluster until it has joined again', async () => {
  const { cluster, operator, when } = await clusterOf();
  expect(operator.want('n2', false)).toBe('leaves');
  await when('members/left', 'n2');
  expect(cluster.running('n2')).toBe(false);
  expect(await performOnProcesses(cluster, { kind: 'process/start', node: 'n2' })).toBe(
    'has left the cluster',
  );
  await cluster.start('n2');
  expect(cluster.running('n2')).toBe(false);
  await cluster.kill('n3');
  await cluster.start('n3');
  expect(cluster.node('n3').processes.command).toEqual(['server', 'n1', 'n3']);
  expect(operator.want('n2', true)).toBe('joins');
  await when('members/joined', 'n2');
  await cluster.ready('n2');
  expect(cluster.node('n2').processes.command).toEqual(['server', 'n1', 'n2', 'n3']);
});

test('a node whose departure is refused stays and runs on', async () => {
  const { cluster, operator, when, asked } = await clusterOf('no majority would be left');
  operator.want('n2', false);
  await when('members/refused', 'n2');
  await expect.poll(() => operator.want('n2', true)).toBe('had not left');
  operator.want('n3', false);
  await when('members/left', 'n3');
  expect(asked).toEqual(['leave n2', 'leave n3']);
  expect(cluster.running('n2')).toBe(true);
});

test('a departure that nobody confirmed is brought to its end before the node joins again', async () => {
  const { operator, when, asked } = await clusterOf(new Error('no answer'), 'no majority', true);
  operator.want('n2', false);
  await when('members/unanswered', 'n2');
  // The first request may still take effect, although the second is refused.
  operator.want('n2', true);
  await when('members/joined', 'n2');
  expect(asked).toEqual(['leave n2', 'leave n2', 'leave n2', 'join n2']);
});

test('nobody leaves while another node is to join', async () => {
  const { operator, when, asked } = await clusterOf(true, 'not yet', 'not yet');
  operator.want('n1', false);
  await when('members/left', 'n1');
  operator.want('n1', true);
  operator.want('n2', false);
  await when('members/left', 'n2');
  expect(asked).toEqual(['leave n1', 'join n1', 'join n1', 'join n1', 'leave n2']);
});

test('nobody leaves before whoever joined is ready, though its server ends first', async () => {
  const { cluster, operator, when, asked, health } = await clusterOf();
  operator.want('n2', false);
  await when('members/left', 'n2');
  let questions = 0;
  health.isReady = (node) => {
    if (node !== 'n2') return true;
    const isUp = ++questions === 3;
    const end = { process: 'server', code: 1, signal: null, error: 'nobody answers', log: [] };
    cluster.node(node).exit = isUp ? null : end;
    if (isUp) asked.push('n2 is ready');
    return isUp;
  };
  operator.want('n2', true);
  await when('members/joined', 'n2');
  operator.want('n3', false);
  await when('members/left', 'n3');
  expect(asked).toEqual(['leave n2', 'join n2', 'n2 is ready', 'leave n3']);
});

test('a server that ends well because it was taken out has not crashed; one that fails meanwhile has', async () => {
  const { cluster, reported } = await clusterOf();
  const supervisor = new Supervisor({
    cluster,
    deployment: {},
    circumstancesOf: () => ({}),
    report: (observation) => reported.push(observation),
  });
  cluster.departures.set('n2', 'leaving');
  const end = { process: 'server', signal: null, error: 'bad checksum', log: [] };
  for (const [node, code] of [
    ['n2', 0],
    ['n2', 2],
    ['n3', 0],
  ] as const) {
    cluster.node(node).exit = null;
    supervisor.exited(cluster.node(node), { ...end, code });
  }
  supervisor.end();
  expect(reported.map(({ value }) => (value as { expected?: string }).expected)).toEqual([
    'it was taken out of the cluster',
    undefined,
    undefined,
  ]);
});

test('a removed node may stop with an error, but must not panic', async () => {
  const { cluster, reported } = await clusterOf();
  const report = (observation: Observation) => reported.push(observation);
  const supervisor = new Supervisor({ cluster, deployment: {}, circumstancesOf: () => ({}), report });
  cluster.departures.set('n1', 'left');
  cluster.lateRemovals.add('n2');
  for (const [node, error, isExcused] of [
    ['n1', 'no peers', true],
    ['n1', 'panic: removed', false],
    ['n2', 'this node was removed', true],
    ['n2', 'record 7 indicates server has left the cluster', true],
    ['n2', 'server does not belong to cluster', true],
    ['n2', 'this node is not in the configuration', true],
    ['n2', 'no space left on device', false],
    ['n2', 'bad checksum', false],
    ['n3', 'server does not belong to cluster', false],
    ['n3', 'this node was removed', false],
  ] as const) {
    cluster.node(node).exit = null;
    supervisor.exited(cluster.node(node), { process: 'server', code: 1, signal: null, error, log: [] });
    expect(
      (reported.at(-1)!.value as { expected?: string }).expected !== undefined,
      `${node}: ${error}`,
    ).toBe(isExcused);
  }
  supervisor.end();
});

test.each([
  [{ minMembers: 1 }, ['leave n1', 'leave n2']],
  [{ minMembers: 1, overlapping: false }, ['leave n1']],
  [{}, ['leave n1']],
])('removals overlap as far as the rules %o permit', async (rules, pending) => {
  const { operator, changes, asked } = await clusterOf();
  Object.assign(changes, rules);
  for (const node of ['n1', 'n2', 'n3']) operator.want(node, false, { overlaps: true });
  expect(asked).toEqual(pending);
});

test('a removal that only an isolated member acknowledged is confirmed before any node is erased', async () => {
  const { cluster, operator, when, asked, vias } = await clusterOf();
  for (const node of ['n2', 'n3']) operator.want(node, false, { via: 'n1', keepsRunning: true });
  await when('members/unconfirmed', 'n3');
  expect(cluster.running('n2') && cluster.running('n3')).toBe(true);
  operator.wantAll();
  await operator.finish();
  expect(asked).toEqual(['leave n2', 'leave n3', 'leave n2', 'leave n3', 'join n2', 'join n3']);
  expect(vias).toEqual(['n1', 'n1', 'n3', 'n1']);
});

test('an isolated member that does not respond gets no further request', async () => {
  const { operator, when, asked } = await clusterOf(new Error('timeout'));
  for (const node of ['n2', 'n3']) operator.want(node, false, { via: 'n1' });
  await operator.finish();
  await when('members/left', 'n2');
  expect(asked).toEqual(['leave n2', 'leave n2']);
});

test('a node is erased while stopped, again after a power loss, and promoted while running', async () => {
  const { cluster, operator, changes, when } = await clusterOf();
  const steps: string[] = [];
  const step = (name: string) => async () => {
    if (steps.push(`${name} ${cluster.running('n2')}`) === 1) cluster.noteKill('n2');
    return steps.length !== 3 || 'still catching up';
  };
  Object.assign(changes, { join: step('join'), afterStart: step('promote') });
  operator.want('n2', false, { keepsRunning: true });
  await when('members/left', 'n2');
  expect(cluster.running('n2')).toBe(true);
  operator.wantAll();
  await when('members/joined', 'n2');
  expect(steps).toEqual(['join false', 'join false', 'promote true', 'promote true']);
});

test('healing replaces a node that a late request has removed again', async () => {
  const { cluster, operator, when, asked, health } = await clusterOf(new Error('timeout'));
  operator.want('n2', false);
  operator.wantAll();
  await when('members/joined', 'n2');
  health.isReady = (node) => node !== 'n2' || asked.length === 5;
  expect(await cluster.recover(operator)).toEqual(new Map());
  expect(asked.slice(3)).toEqual(['leave n2', 'join n2']);
});
