import { stats } from '../checkers/any-run/stats.ts';
import { echo as unchanged } from '../checkers/echo.ts';
import { operations } from '../src/core/generator/operations.ts';
import type { Workload } from './shared/workload.ts';

/** Maelstrom's `echo` workload: `echo` takes a string, and must return the same string. */
export const echo: Workload = {
  name: 'echo',
  about: 'sends strings, which must be returned unchanged',
  parameters: {},
  generator: () => operations(({ random }) => ({ f: 'echo', value: `Please echo ${random.int(128)}` })),
  finale: () => ({ next: () => 'done' }),
  checkers: () => [unchanged(), stats()],
};
