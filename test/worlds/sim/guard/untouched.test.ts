import fs from 'node:fs';
import timers from 'node:timers/promises';
import { inspect, promisify } from 'node:util';
import { Worker } from 'node:worker_threads';
import { expect, test } from 'vitest';
import { SECOND } from '../../../../src/core/world/nanos.ts';
import { guardThread } from '../../../../src/worlds/sim/guard/guard-thread.ts';
import { inWorld, sleep, toyWorld } from '../toy.ts';

guardThread();

/** Says of all functions of some objects what programs can see of them. A string, for another thread runs it too. */
const DESCRIBE = `
  // Leaves a mark on what it answers with.
  require('node:util').promisify(setTimeout);
  const described = {};
  const owners = {
    Date, Math, performance: Performance.prototype, crypto: Crypto.prototype,
    Atomics, AbortSignal, hrtime: process.hrtime, memory: process.memoryUsage,
    format: Intl.DateTimeFormat.prototype, timers: { setTimeout, setInterval, setImmediate, fetch, MessageChannel },
  };
  for (const module of ['fs', 'fs/promises', 'timers/promises', 'crypto', 'child_process', 'dns', 'os', 'zlib'])
    owners[module] = process.getBuiltinModule?.(module) ?? require(module);
  for (const [owner, object] of Object.entries(owners)) {
    // Some functions of modules wait to be asked for.
    if (owner === 'fs') void [object.Dir, object.opendir, object.opendirSync];
    for (const [name, own] of Object.entries(Object.getOwnPropertyDescriptors(object))) {
      const f = own.value ?? own.get;
      if (typeof f !== 'function') continue;
      const { configurable, enumerable, writable } = own;
      const keys = Reflect.ownKeys(f).map(String).sort();
      described[owner + '.' + name] = [f.name, f.length, typeof own.value, configurable, enumerable, writable, ...keys];
    }
  }
`;

test('outside simulations functions look like those of a thread without a guard', async () => {
  const code = `${DESCRIBE} require('node:worker_threads').parentPort.postMessage(described);`;
  const thread = new Worker(code, { eval: true });
  const original = await new Promise((resolve, reject) => thread.on('message', resolve).on('error', reject));
  const { createRequire } = await import('node:module');
  const described = new Function('require', `${DESCRIBE} return described;`)(createRequire(import.meta.url));
  expect(described).toEqual(original);
  expect(Object.keys(described).length).toBeGreaterThan(300);
});

test('outside simulations they do what they always did, during a run and after it', async () => {
  const { world } = toyWorld(1, () => ({}));
  await inWorld(world, () => sleep(world, SECOND));
  await expect(inWorld(toyWorld(1, () => ({})).world, () => Promise.reject(new Error('no')))).rejects.toThrow(
    'no',
  );
  const before = Date.now();
  await promisify(setTimeout)(2);
  await timers.setTimeout(2, 'value');
  expect(promisify(setTimeout)).toBe(timers.setTimeout);
  expect(Date.now()).toBeGreaterThan(before);
  expect(new Date() > new Date(before)).toBe(true);
  expect(process.hrtime.bigint()).toBeGreaterThan(0n);
  expect(Math.random()).toBeLessThan(1);
  expect(new Intl.DateTimeFormat('en').format()).toMatch(/\d+\/\d+\/\d+/);
  expect(fs.existsSync('package.json')).toBe(true);
  expect((await fs.promises.stat('package.json')).isFile()).toBe(true);
});

test('Date is a class as before', () => {
  class Day extends Date {
    get day() {
      return this.getUTCDate();
    }
  }
  const day = new Day(0);
  expect([day instanceof Day, day instanceof Date, day.day]).toEqual([true, true, 1]);
  expect(new Date(0).constructor).toBe(Date);
  expect([typeof Date(), Date.length, Date.name, inspect(new Date(0))]).toEqual([
    'string',
    7,
    'Date',
    '1970-01-01T00:00:00.000Z',
  ]);
  expect(Object.prototype.toString.call(structuredClone(new Date(5)))).toBe('[object Date]');
});
