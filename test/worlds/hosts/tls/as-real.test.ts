// @module-tag slow
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { runInWorker } from '../../../../src/worlds/hosts/worker-process/run-in-worker.ts';

const here = (name: string) => join(import.meta.dirname, name);

const real = JSON.parse(execFileSync(process.execPath, [here('as-real.cjs')], { encoding: 'utf8' }));
let simulated: Readonly<Record<string, unknown>> = {};

beforeAll(async () => {
  const { history } = await runInWorker({
    file: here('in-simulator.mjs'),
    test: 'prints what it sees',
    seed: 1,
  });
  simulated = JSON.parse(String(history.value(history.length - 1)));
});

test.each(Object.keys(real))('TLS and HTTP/2 behave as real ones: %s', (situation) => {
  expect(simulated[situation]).toEqual(real[situation]);
});
