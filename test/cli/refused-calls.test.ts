// @module-tag slow
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { temporaryFolder } from '../histories/temporary.ts';
import { momus } from './momus.ts';
import { writeSystem } from './own-system.ts';

const temporary = temporaryFolder();

let system: string;
let store: readonly string[];

/** It throws dice after an await, with a function that it kept, and lets nobody see what became of them. */
beforeAll(() => {
  store = ['--store', temporary('store')];
  system = writeSystem(temporary('dice.mjs'), {
    head: 'const { random } = Math;\nconst dice = () => {\n  try { return random(); } catch { return 6; }\n};',
    answer: 'await Promise.resolve().then(dice)',
  });
});
const LINE = /\/dice\.mjs:3:16: Math\.random was called inside a simulation; use context\.random/;

test('momus test names the forbidden call and its place, with exit code 64 and no verdict', async () => {
  const { code, out, err } = await momus('test', system, '--time-limit', '1s', ...store);
  expect(err).toMatch(LINE);
  expect(err).not.toContain('report it');
  expect(out).not.toContain('valid');
  expect(code).toBe(64);
});

test('so do regress, replay and a campaign', async () => {
  const folder = temporary('saved');
  mkdirSync(folder);
  const spec = join(folder, 'dice.yaml');
  writeFileSync(spec, `system: ${system}\nseed: 1\ntimeLimit: 1s\n`);
  const saved = await momus('regress', folder, ...store);
  expect(saved.out).toMatch(LINE);
  expect(saved.out).toContain('1 refused');
  expect(saved.code).toBe(64);
  const replayed = await momus('replay', spec, ...store);
  expect(replayed.err).toMatch(LINE);
  expect(replayed.code).toBe(64);
  const campaign = temporary('campaign.yaml');
  writeFileSync(campaign, `systems: [${system}]\nworkloads: [register]\ntimeLimit: 1s\nseeds: 1..2\n`);
  const campaigned = await momus('campaign', campaign, ...store);
  expect(campaigned.err).toMatch(LINE);
  expect(campaigned.code).toBe(64);
});
