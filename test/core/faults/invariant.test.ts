import { describe, expect, test } from 'vitest';
import { DURABILITY } from '../../../src/core/faults/durability.ts';
import { writeBytes } from '../../../src/core/faults/file-bytes.ts';
import { checked, InvariantError, invariant } from '../../../src/core/faults/invariant.ts';
import { UnsyncedChanges } from '../../../src/core/faults/unsynced-changes.ts';
import { resolveSpec } from '../../../src/core/spec/resolve.ts';
import { randomOf } from '../../../src/core/world/random.ts';
import { registry } from '../../../src/run/registry.ts';
import { SimDisk } from '../../../src/worlds/sim/disk.ts';
import { runSimulation } from '../../../src/worlds/sim/run.ts';
import { Simulation } from '../../../src/worlds/sim/simulation.ts';
import { TextBytes } from '../../../src/worlds/sim/text-files.ts';
import { Priorities } from '../../../src/worlds/traced/schedule/priorities.ts';
import { connected, ToyLan } from '../../worlds/sim/sockets/toy-lan.ts';

/** Gives access to private state, which these tests corrupt. */
// biome-ignore lint/suspicious/noExplicitAny: private fields have no accessible type
const inside = (object: unknown) => object as any;

/** Performs `act` as a run that catches every error. */
const swallowing = (act: () => void) =>
  checked(async () => {
    try {
      act();
    } catch {}
  });

const newSimulation = () => new Simulation({ random: randomOf(1) });
const sleep = (sim: Simulation, delay: number) =>
  new Promise<void>((resolve) => void sim.wakeAt(sim.now + delay, resolve));

describe('a failed assertion', () => {
  test('ends the run although it was caught, and not the next run', async () => {
    const run = swallowing(() => invariant(false, 'two equals three', 2, 3));
    await expect(run).rejects.toThrow(InvariantError);
    await expect(run).rejects.toThrow(
      /^internal assertion failed: two equals three \(2 vs. 3\)\n.*bug in Momus/,
    );
    await expect(checked(async () => 'valid')).resolves.toBe('valid');
  });

  test('replaces the errors that follow from it', async () => {
    const run = checked(async () => {
      try {
        invariant(false, 'first');
      } catch {
        invariant(false, 'second');
      }
    });
    await expect(run).rejects.toThrow('first');
  });

  test('stops its simulation, and not one that waits for the thread', async () => {
    const [broken, sound] = [newSimulation(), newSimulation()];
    const ends = await Promise.allSettled([
      runSimulation(broken, async () => {
        await sleep(broken, 10);
        await sleep(broken, -5).catch(() => {});
        await sleep(broken, 10);
      }),
      runSimulation(sound, () => sleep(sound, 10)),
    ]);
    expect(ends).toMatchObject([{ reason: { name: 'InvariantError' } }, { status: 'fulfilled' }]);
    expect(broken.now).toBe(10);
  });
});

function dirtyDisk() {
  const disk = new UnsyncedChanges<string>({ rules: DURABILITY.ext4, nameOf: (file) => file });
  const file = new TextBytes('old');
  for (const text of ['one', 'two'])
    disk.addData(disk.stamp(), 'log', writeBytes(file, Buffer.from(text), 0));
  return disk;
}

const CORRUPTIONS: Readonly<Record<string, () => void>> = {
  'the event queue yields its earliest event'() {
    const sim = newSimulation();
    for (const time of [1, 2, 3]) sim.at(time, () => {});
    inside(sim.queue).heap.subarray(0, 3).reverse();
    sim.step();
  },
  'no event turns the clock back'() {
    const sim = newSimulation();
    sim.wakeAt(1, () => {});
    sim.now = 2;
    sim.step();
  },
  'every runnable thread has a priority'() {
    const sim = newSimulation();
    const priorities = new Priorities(sim, sim.random);
    priorities.add({ thread: { hasEnded: false }, due: 1, sleeps: false, wake() {} });
    inside(priorities).threads = [];
    sim.step();
  },
  "a disk's undo data is the sum of that of its files"() {
    const disk = dirtyDisk();
    disk.files.delete('log');
    disk.losePower('subset', randomOf(1));
  },
  'a synced file holds no undo data'() {
    const disk = dirtyDisk();
    disk.files.get('log')!.changes.pop();
    disk.sync('log', { upTo: disk.latest, dataOnly: false });
  },
  'a synced disk has as many durable files as cached files'() {
    const disk = new SimDisk(randomOf(1));
    for (const file of ['a', 'b']) disk.change({ do: 'write', file, data: 'text' });
    inside(disk).unsynced.shift();
    disk.finishSync(disk.beginSync('', 0));
  },
  'TCP delivers every byte before the FIN'() {
    const toy = new ToyLan();
    const { client } = connected(toy);
    client.write('lost');
    inside(client.socket.directions[0]).flight.drop();
    client.socket.shutdown();
    toy.pass(1e9);
  },
  'TCP delivers no more bytes than were written'() {
    const toy = new ToyLan();
    const { client } = connected(toy);
    client.write('twice');
    const { flight } = inside(client.socket.directions[0]);
    flight.add(flight.segments[0]);
    toy.pass(1e9);
  },
};

test.each(Object.entries(CORRUPTIONS))('corrupt state trips "%s"', async (property, corrupt) => {
  await expect(swallowing(corrupt)).rejects.toThrow(`internal assertion failed: ${property}`);
});

test.each([
  [{ kind: 'clock/drift', node: 'n1', ppm: -1e6 }, 'ppm'],
  [{ kind: 'disk/slow', node: 'n1', fsync: -1 }, 'fsync'],
  [
    { kind: 'network/shape', links: [['n1', 'n2']], policy: { latency: { base: -1, tail: 0 } } },
    'policy.latency.base',
  ],
] as const)('a scripted fault that would trip an assertion is a usage error: %j', (fault, field) => {
  const script = { faults: [{ ...fault, at: 0 }] };
  expect(() => resolveSpec({ system: 'raft', seed: 1, script }, registry)).toThrow(`${fault.kind}: ${field}`);
});
