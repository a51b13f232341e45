// @module-tag slow
// @module-tag traced
import { expect, onTestFinished, test, vi } from 'vitest';
import { whyNoVirtualTime } from '../../../src/worlds/traced/support.ts';
import { type Program, runCode } from './code/run-code.ts';
import { withMachine } from './run-program.ts';

const can = (await whyNoVirtualTime()) === undefined;

test.runIf(can)(
  'switches between instructions lose updates that no other switch loses, the same ones for a seed',
  () => {
    const seeds = Array.from({ length: 12 }, (_, seed) => seed);
    for (const seed of seeds.slice(0, 3)) expect(runCode(seed, 'race', {}).code).toBe(200);
    const ends = seeds.map((seed) => runCode(seed, 'race', { betweenInstructions: true }));
    const lossy = ends.findIndex(({ code }) => code !== 200);
    expect(lossy).toBeGreaterThanOrEqual(0);
    expect(runCode(lossy, 'race', { betweenInstructions: true })).toEqual(ends[lossy]);
  },
);

test.runIf(can)('a thread that is switched away between instructions may come back late', () => {
  const ends = (betweenInstructions: boolean) =>
    Array.from({ length: 20 }, (_, seed) => runCode(seed, 'late', { betweenInstructions }).code);
  expect(new Set(ends(false))).toEqual(new Set([0]));
  expect(new Set(ends(true))).toEqual(new Set([0, 1]));
});

test.runIf(can)('stalls let a later process overtake an earlier one, in the same way for a seed', () => {
  const race = (seed: number, withStalls: boolean) =>
    withMachine(seed, (_, run) => run('/bin/sh', '-c', '/bin/echo first & sleep 0.003; echo second; wait'), {
      withStalls,
    });
  const seeds = Array.from({ length: 16 }, (_, seed) => seed);
  for (const seed of seeds.slice(0, 3)) expect(race(seed, false).output).toBe('first\nsecond\n');
  const overtaken = seeds.find((seed) => race(seed, true).output === 'second\nfirst\n');
  expect(overtaken).toBeDefined();
  expect(race(overtaken!, true).calls).toEqual(race(overtaken!, true).calls);
});

test.runIf(can)('programs see as many cores as the machine has', () => {
  const script =
    'nproc; getconf _NPROCESSORS_ONLN; grep -c ^processor /proc/cpuinfo; grep -c "^cpu[0-9]" /proc/stat';
  for (const cores of [1, 3])
    expect(withMachine(1, (_, run) => run('/bin/sh', '-c', script), { cores }).output).toBe(
      `${cores}\n`.repeat(4),
    );
});

test.runIf(can)('I/O errors in a share of the files spare the other files', () => {
  const script =
    'for i in 1 2; do for f in a b c d e f g h i j k l; do echo x >>/node/$f && sync /node/$f && printf . || printf E; done 2>/dev/null; echo; done';
  const { output } = withMachine(1, (machine, run) => {
    machine.disk.policy = { ...machine.disk.policy, eio: 1, eioShare: 0.5 };
    return run('/bin/sh', '-c', script);
  });
  const [first, second] = output.split('\n');
  expect(new Set(first)).toEqual(new Set('.E'));
  expect(second).toBe(first);
});

/** How a program that waits for its child ends, and which processes may have waited elsewhere in another run. */
function wait(program: Program) {
  const spun: string[] = [];
  return { ...runCode(1, program, { onSpin: (process) => spun.push(process) }), spun };
}

/** It takes seconds of processor time, which a busy machine gives in a minute. */
const SLOW = { timeout: 300_000 };

test.runIf(can)(
  'a thread that computes until another one is done lets it go on in the end, and is reported',
  SLOW,
  () => {
    vi.stubEnv('MOMUS_PREEMPT_AFTER', '2');
    onTestFinished(() => void vi.unstubAllEnvs());
    const { code, spun } = wait('waitsAndComputes');
    expect(code).toBe(7);
    expect(spun).toEqual(['program']);
  },
);
