import { relative, sep } from 'node:path';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { secondsOf } from './durations.ts';
import { projectOf, type TestFile, testFiles } from './tags.ts';

/** Files shorter than this, in seconds, stay with their project, because vitest starts a new worker whenever the project changes. */
const LONG = 20;

/** Orders test files so that no long file runs alone at the end. */
export function longestFirst(
  files: readonly TestFile[],
  durationOf: (file: TestFile) => number = secondsOf,
): TestFile[] {
  const groupOf = (file: TestFile): string => (durationOf(file) >= LONG ? '' : projectOf(file));
  return files.toSorted((a, b) => groupOf(a).localeCompare(groupOf(b)) || durationOf(b) - durationOf(a));
}

/** Replaces vitest's order, which takes one project after another and knows no durations in a fresh clone. */
export class LongestFirst extends BaseSequencer {
  override async sort(specifications: TestSpecification[]): Promise<TestSpecification[]> {
    const positions = new Map(longestFirst(testFiles()).map(({ path }, i) => [path, i]));
    const positionOf = ({ moduleId }: TestSpecification): number =>
      positions.get(relative(this.ctx.config.root, moduleId).replaceAll(sep, '/')) ?? 0;
    return specifications.toSorted((a, b) => positionOf(a) - positionOf(b));
  }
}
