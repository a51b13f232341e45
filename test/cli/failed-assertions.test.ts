// @module-tag slow
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { temporaryFolder } from '../histories/temporary.ts';
import { writeSystem } from './own-system.ts';
import { built, expectCrash, project, testWithBug } from './planted-bug.ts';

const temporary = temporaryFolder();

describe('an assertion that an actor catches', () => {
  const PROPERTY = 'no event is scheduled in the past';
  // Every run is invalid. From the run with the number in CORRUPT on, the actor also misuses the simulator's queue.
  // The name is computed, so that a stored run does not record its value.
  const head = `
const from = Number(process.env['corrupt'.toUpperCase()]);
const runs = new Set();
function answer({ sim }) {
  runs.add(sim);
  try {
    if (runs.size >= from) sim.wakeAt(-1, () => {});
  } catch {}
  return 12345;
}`;
  const TEST = 'test own.mjs --nemesis none --time-limit 1s --no-report --seed 1';
  const actors = (name: string) => {
    const cwd = temporary(name);
    const momus = project(cwd, {});
    writeSystem(join(cwd, 'own.mjs'), { head, answer: 'answer(context)' });
    return momus;
  };

  test('wins over the invalid runs of the same command', async () => {
    const answer = await actors('runs')(`${TEST} --runs 4 --threads 1`, { CORRUPT: '3' });
    expectCrash(answer, PROPERTY);
    expect(answer.stderr).toMatch(/^To reproduce: momus test \S*own.mjs .* --seed 3$/m);
  });

  test('ends a replay, and searches in their trials', async () => {
    const momus = actors('searches');
    const failed = await momus(`${TEST} --json`);
    expect(failed.exitCode).toBe(1);
    const { run } = JSON.parse(failed.stdout);
    expectCrash(await momus(`replay ${run}`, { CORRUPT: '1' }), PROPERTY);
    for (const search of ['shrink', 'why'])
      expectCrash(await momus(`${search} ${run} --threads 1`, { CORRUPT: '2' }), PROPERTY);
  });
});

describe('an assertion in a worker process', () => {
  test('ends a program that catches every error and retries', async () => {
    const patch = `
      const { DirtyFile } = await import(${built('core/faults/storage/dirty-file.js')});
      const { add } = DirtyFile.prototype;
      DirtyFile.prototype.add = function (entry) { add.call(this, entry); this.held++; };`;
    const answer = await testWithBug(temporary('disk'), patch);
    expectCrash(answer, 'a synced file holds no undo data');
    expect(answer.stderr).toMatch(/^To reproduce: momus test .* --seed 1$/m);
  });
});
