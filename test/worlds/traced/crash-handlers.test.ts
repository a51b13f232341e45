// @module-tag slow
// @module-tag traced
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { tracingLimits } from '../../../checkers/any-run/repetition.ts';
import { SECOND } from '../../../src/core/world/nanos.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { TRACING } from '../../suite/requirements.ts';
import { canBuild, compile } from './behaviours/build.ts';
import { runProgram, withMachine } from './run-program.ts';

const temporary = temporaryFolder();

describe.runIf(TRACING.isMet() && canBuild)('a program with a crash handler', () => {
  let program: string;
  beforeAll(() => {
    program = compile(join(import.meta.dirname, 'crash-handlers.c'), temporary('program'), [
      '-O0',
      '-w',
      '-pthread',
    ]);
  });

  test.each([
    ['joins', 139],
    ['spins', 139],
    ['is interrupted', 139],
    ['recurses', 139],
    ['returns', 139],
    ['sleeps and returns', 139],
    ['aborts', 134],
    ['asserts', 134],
  ])('dies of its first failure within seconds if it %s', (mode, code) => {
    const result = runProgram(1, program, mode);
    expect(result.code).toBe(code);
    expect(result.took).toBeLessThan(3 * SECOND);
  });

  test('is said to have been ended by Momus', () => {
    const counts = withMachine(1, (machine, run) => run(program, 'joins') && machine.runState.counts);
    expect(tracingLimits(counts, undefined)[0]!.notes).toEqual([
      expect.stringContaining('so Momus ended the process'),
    ]);
  });

  test.each(['jumps', 'repairs', 'warns'])('lives on if it %s', (mode) => {
    expect(runProgram(1, program, mode).code).toBe(0);
  });
});
