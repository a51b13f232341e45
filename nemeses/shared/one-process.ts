import type { Parameters } from '../../src/core/world/parameters.ts';
import type { RandomStream } from '../../src/core/world/random.ts';

/** The suffix that selects a descendant of a process. */
export const CHILD = '/child';

/** The world takes a child's index modulo the number of children. */
const MAX_CHILDREN = 1_000;

export const ONE_PROCESS = {
  process: {
    type: 'text',
    default: '' as string,
    omitsDefault: true,
    about: 'only the process of this name; NAME/child: one of its descendants',
  },
} as const satisfies Parameters;

/** Turns the parameter `process` into the fields of a fault. */
export function drawProcess(process: string, random: RandomStream): { process: string; child?: number } {
  return process.endsWith(CHILD)
    ? { process: process.slice(0, -CHILD.length), child: random.int(MAX_CHILDREN) }
    : { process };
}
