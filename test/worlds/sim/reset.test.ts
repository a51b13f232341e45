import { expect, test } from 'vitest';
import type { Fault } from '../../../src/core/faults/fault.ts';
import { MILLISECOND, SECOND } from '../../../src/core/world/nanos.ts';
import { randomOf } from '../../../src/core/world/random.ts';
import { perform } from '../../../src/worlds/sim/faults/inject.ts';
import { Simulation } from '../../../src/worlds/sim/simulation.ts';
import { Lan } from '../../../src/worlds/sim/sockets/lan.ts';
import type { StreamSocket } from '../../../src/worlds/sim/sockets/stream-socket.ts';
import { inWorld, sleep, toyWorld } from './toy.ts';

const TO_N1: Fault = { kind: 'network/cut', grudge: { n1: ['clients'] }, mode: 'drop' };
const FROM_N1: Fault = { kind: 'network/cut', grudge: { clients: ['n1'] }, mode: 'drop' };
const RESET: Fault = { kind: 'network/reset', links: [['clients', 'n1']] };

/** Nodes that take note of each request and answer it after 100 ms. */
function slowNodes() {
  const asked: unknown[] = [];
  const { world, request } = toyWorld(2, (c) => ({
    onRequest(id, query) {
      asked.push(query);
      c.setTimer(JSON.stringify(id), 100 * MILLISECOND);
    },
    onTimer: (id) => c.reply(JSON.parse(id), 'done'),
  }));
  /** What has come of a request so far. */
  const ask = (node: string, query: unknown) => {
    const outcome = { now: 'nothing' };
    request(node, query).then(
      () => {
        outcome.now = 'answered';
      },
      ({ code }) => {
        outcome.now = code;
      },
    );
    return outcome;
  };
  return { world, asked, ask };
}

test('a reset breaks the requests under way at a node, whose answers then reach nobody, and no others', async () => {
  const { world, asked, ask } = slowNodes();
  await inWorld(world, async () => {
    const [broken, whole] = [ask('n1', 1), ask('n2', 2)];
    await sleep(world, 50 * MILLISECOND);
    await world.inject(RESET);
    await sleep(world, 10 * MILLISECOND);
    expect([broken.now, whole.now]).toEqual(['reset', 'nothing']);
    const next = ask('n1', 3);
    await sleep(world, SECOND);
    expect([broken.now, whole.now, next.now]).toEqual(['reset', 'answered', 'answered']);
    expect(asked).toEqual([1, 2, 3]);
  });
});

test('what clients ask over a cut link comes once it is healed, unless the connection is reset before', async () => {
  const { world, asked, ask } = slowNodes();
  await inWorld(world, async () => {
    await world.inject(TO_N1);
    const lost = ask('n1', 'lost');
    await sleep(world, SECOND);
    await world.inject(RESET);
    const late = ask('n1', 'late');
    await sleep(world, SECOND);
    expect([lost.now, late.now, asked]).toEqual(['reset', 'nothing', []]);
    await world.inject({ kind: 'network/heal', grudge: { n1: ['clients'] } });
    await sleep(world, SECOND);
    expect([late.now, asked]).toEqual(['answered', ['late']]);
  });
});

test('cut off on their way back, answers are lost though the requests were carried out', async () => {
  const { world, asked, ask } = slowNodes();
  await inWorld(world, async () => {
    await world.inject(FROM_N1);
    const lost = ask('n1', 'x');
    await sleep(world, SECOND);
    expect([lost.now, asked]).toEqual(['nothing', ['x']]);
    await world.inject(RESET);
    await sleep(world, SECOND);
    const late = ask('n1', 'y');
    await sleep(world, SECOND);
    expect([lost.now, late.now]).toEqual(['reset', 'nothing']);
    await world.healAll();
    await sleep(world, SECOND);
    expect(late.now).toBe('answered');
  });
});

test('links of clients that reset refuse what is asked and break what is answered', async () => {
  const { world, asked, ask } = slowNodes();
  await inWorld(world, async () => {
    await world.inject({ ...TO_N1, mode: 'reset' } as Fault);
    await world.inject({ kind: 'network/cut', grudge: { clients: ['n2'] }, mode: 'reset' });
    const [refused, broken] = [ask('n1', 1), ask('n2', 2)];
    await sleep(world, SECOND);
    expect([refused.now, broken.now, asked]).toEqual(['refused', 'reset', [2]]);
  });
});

test('messages between nodes that are under way when their link is reset are lost, and later ones are not', async () => {
  const got: unknown[] = [];
  const { world, request } = toyWorld(2, (c) => ({
    onRequest(id, query) {
      c.send(c.peers[0]!, query);
      c.reply(id, 'sent');
    },
    onMessage: (_, message) => {
      got.push(message);
    },
  }));
  await inWorld(world, async () => {
    const slow = { latency: { base: 10 * SECOND, tail: 0 } };
    const links = [
      ['n1', 'n2'],
      ['n2', 'n1'],
    ] as const;
    await world.inject({ kind: 'network/shape', links, policy: slow });
    await request('n1', 'forth');
    await request('n2', 'back');
    await world.inject({ kind: 'network/reset', links: [['n1', 'n2']] });
    await request('n1', 'later');
    await sleep(world, 60 * SECOND);
    expect(got).toEqual(['later']);
  });
});

test('a reset of a node that there is not is refused', async () => {
  const { world } = slowNodes();
  await inWorld(world, async () => {
    await expect(world.inject({ kind: 'network/reset', links: [['n1', 'n9']] })).rejects.toThrow('"n9"');
    await expect(world.inject({ kind: 'network/reset', links: [['clients', 'n9']] })).rejects.toThrow('"n9"');
  });
});

/** A simulation with machines `a` and `b` that have a connection. */
function connectedMachines() {
  const sim = new Simulation({
    nodes: ['n1'],
    random: randomOf('machines'),
    deployment: { program: () => ({ onMessage() {} }), client: () => undefined as never },
  });
  const lan = new Lan(sim);
  sim.network.connections = lan;
  const [a, b] = [lan.join('a', sim.join('a')), lan.join('b', sim.join('b'))];
  const claim = b.bind('0.0.0.0', 80);
  if (typeof claim === 'string') throw new Error(claim);
  const listener = b.listen(claim, 10);
  if (typeof listener === 'string') throw new Error(listener);
  const caller = a.connect({ address: b.address, port: 80 });
  if (typeof caller === 'string') throw new Error(caller);
  while (!caller.isConnected) sim.step();
  const pass = (time: number) => {
    let over = false;
    sim.at(sim.now + time, () => {
      over = true;
    });
    while (!over) sim.step();
  };
  pass(SECOND);
  return { sim, caller, callee: listener.accept()!, pass };
}

test('a reset breaks the connections of unmodified programs at both ends', () => {
  const { sim, caller, callee } = connectedMachines();
  const told: string[] = [];
  for (const [name, socket] of Object.entries({ caller, callee }) as [string, StreamSocket][])
    socket.onReady = (what) => told.push(`${name} ${what}`);
  perform(sim, { kind: 'network/reset', links: [['a', 'b']] });
  expect(told.sort()).toEqual(['callee broken', 'caller broken']);
});

test('what a slow link holds up of unmodified programs comes once the link is well', () => {
  const { sim, caller, callee, pass } = connectedMachines();
  perform(sim, {
    kind: 'network/shape',
    links: [['a', 'b']],
    policy: { latency: { base: 100 * SECOND, tail: 0 } },
  });
  caller.write(new Uint8Array(10));
  pass(SECOND);
  expect(callee.read(100)).toBe('EAGAIN');
  perform(sim, { kind: 'network/unshape' });
  pass(SECOND);
  expect(callee.read(100)).toEqual(new Uint8Array(10));
});
