import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestFile } from './tags.ts';

/** Reads the lines `SECONDS PATH` that `.ci/run` prints. */
export function parseDurations(text: string): Map<string, number> {
  const lines = text.matchAll(/^ *([\d.]+) (test\/\S+)$/gm);
  return new Map([...lines].map(([, seconds, path]) => [path!, Number(seconds)]));
}

const RECORDED = parseDurations(readFileSync(join(import.meta.dirname, 'durations.txt'), 'utf8'));

/** The duration of a test file in CI, in seconds. It is estimated from the tags if `durations.txt` does not list the file. */
export function secondsOf({ path, tags }: TestFile): number {
  return RECORDED.get(path) ?? (tags.has('e2e') ? 60 : tags.has('slow') ? 15 : 1);
}
