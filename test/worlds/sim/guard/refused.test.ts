import childProcess from 'node:child_process';
import { EventEmitter } from 'node:events';
import { readFileSync } from 'node:fs';
import http from 'node:http';
import net from 'node:net';
import os from 'node:os';
import { setTimeout as pause, scheduler } from 'node:timers/promises';
import { promisify } from 'node:util';
import { Worker } from 'node:worker_threads';
import { expect, test } from 'vitest';
import { NondeterminismError } from '../../../../src/core/determinism/nondeterminism-error.ts';
import { SECOND } from '../../../../src/core/world/nanos.ts';
import { randomOf } from '../../../../src/core/world/random.ts';
import { guardThread } from '../../../../src/worlds/sim/guard/guard-thread.ts';
import { guardedCall } from '../../../../src/worlds/sim/guard/guarded-call.ts';
import { inWorld, sleep, toyWorld } from '../toy.ts';

guardThread();

// As programs keep them when they are imported.
const { now } = Date;
const { random } = Math;
const { format } = new Intl.DateTimeFormat();
const { bigint } = process.hrtime;
const later = promisify(setTimeout);

const CALLS: Readonly<Record<string, () => unknown>> = {
  'Date.now': () => now(),
  'new Date()': () => new (new Date(0).constructor as DateConstructor)(),
  'Date()': () => Date(),
  'Intl.DateTimeFormat.format': () => format(),
  'Intl.DateTimeFormat.formatToParts': () => new Intl.DateTimeFormat().formatToParts(),
  'performance.now': () => performance.now(),
  'performance.timeOrigin': () => performance.timeOrigin,
  'performance.mark': () => performance.mark('here'),
  'process.hrtime': () => process.hrtime(),
  'process.hrtime.bigint': () => bigint(),
  'process.uptime': () => process.uptime(),
  'process.memoryUsage': () => process.memoryUsage(),
  'Math.random': () => random(),
  setTimeout: () => setTimeout(() => {}, 1),
  setInterval: () => setInterval(() => {}, 1),
  setImmediate: () => setImmediate(() => {}),
  'timers/promises.setTimeout': () => pause(1),
  'scheduler.wait': () => scheduler.wait(1),
  'AbortSignal.timeout': () => AbortSignal.timeout(1),
  'fs.readFileSync': () => readFileSync('file'),
  'http.request': () => http.request('http://localhost:1'),
  'net.connect': () => net.connect(1),
  'net.Server.listen': () => net.createServer().listen(0),
  fetch: () => fetch('http://localhost:1'),
  'child_process.spawnSync': () => childProcess.spawnSync('true'),
  'new Worker()': () => new Worker('file'),
  'os.hostname': () => os.hostname(),
  'crypto.subtle.digest': () => crypto.subtle.digest('SHA-256', Buffer.from('')),
};

/** Ways in which a call can come about, and the exception get lost. */
const WAYS: Readonly<Record<string, (call: () => unknown) => unknown>> = {
  'in a handler': (call) => call(),
  'after an await': async (call) => {
    await null;
    call();
  },
  'inside a try that swallows it': (call) => {
    try {
      call();
    } catch {}
  },
  'in a promise that nobody awaits': (call) => {
    const never = async () => {
      await null;
      call();
    };
    never();
  },
  'in a callback of process.nextTick': (call) => process.nextTick(() => call()),
  'in a callback of queueMicrotask': (call) => queueMicrotask(() => call()),
  'in a listener': (call) => new EventEmitter().on('event', () => call()).emit('event'),
};

/** Runs a world in which a node does this with a request that it then answers. */
async function endOf(act: () => unknown): Promise<unknown> {
  const { world, request } = toyWorld(1, (context) => ({
    async onRequest(id) {
      await act();
      context.reply(id, 'done');
    },
  }));
  return inWorld(world, async () => {
    await request('n1', null);
    await sleep(world, SECOND);
  }).catch((error: unknown) => error);
}

for (const [name, call] of Object.entries(CALLS)) {
  test(`${name} in a node program ends the run and is named, with its place`, async () => {
    const error = await endOf(call);
    expect(error).toBeInstanceOf(NondeterminismError);
    expect(String(error)).toMatch(/test\/worlds\/sim\/guard\/refused\.test\.ts:\d+:\d+: /);
    expect(String(error)).toContain(`: ${name} was called inside a simulation`);
  });
}

for (const [way, make] of Object.entries(WAYS)) {
  test(`a call ${way} ends the run`, async () => {
    expect(await endOf(() => make(() => Date.now()))).toBeInstanceOf(NondeterminismError);
  });
}

test('what util.promisify made of a timer is refused as the timer is', async () => {
  expect(String(await endOf(() => later(1)))).toContain('setTimeout was called inside a simulation');
});

test('a program that makes a forbidden call as it is made ends the run, a client too', async () => {
  const program = toyWorld(1, () => ({ leads: () => Math.random() > 2 }));
  await expect(inWorld(program.world, async () => program.world.primaries())).rejects.toThrow('Math.random');
  const made = toyWorld(1, () => ({ onMessage: () => {}, onStart: () => void Date.now() }));
  await expect(inWorld(made.world, () => sleep(made.world, SECOND))).rejects.toThrow('Date.now');
  const { world } = toyWorld(1, () => ({}));
  const client = inWorld(world, async () => {
    await sleep(world, SECOND);
    Date.now();
  });
  await expect(client).rejects.toThrow(NondeterminismError);
});

test('what a system calls while it is deployed is refused, even if it swallows the exception', () => {
  const deploy = () => {
    try {
      return Date.now();
    } catch {
      return 0;
    }
  };
  expect(() => guardedCall(randomOf(1), deploy)).toThrow('Date.now was called inside a simulation');
});

test('a program may print, throw and describe errors, and use dates that it has', async () => {
  const printed = await endOf(() => {
    console.log('printed by a simulated program');
    return new Error(new Date(0).toISOString()).stack;
  });
  expect(printed).toBeUndefined();
});

test('simulations that are started together run one after another, and their callers are free again', async () => {
  const one = async () => {
    const { world } = toyWorld(1, () => ({}));
    await inWorld(world, () => sleep(world, SECOND));
    await null;
    return Date.now();
  };
  for (const time of await Promise.all([one(), one(), one()])) expect(time).toBeGreaterThan(0);
});

test('a run that waits for what never happens says that it has stalled', async () => {
  const { world } = toyWorld(1, () => ({}));
  await expect(inWorld(world, () => new Promise(() => {}))).rejects.toThrow('stalled');
});
