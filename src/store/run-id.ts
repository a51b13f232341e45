import { basename, extname } from 'node:path';
import { isFunctionTest, type TestSpec } from '../core/spec/test-spec.ts';

/** Longest id: file systems take names of 255 bytes, and files are named after the run, with an ending. */
const LONGEST = 160;
const LONGEST_SEED = 32;
/** Characters of the name of a function test. */
const LONGEST_TEST = 40;

/** A readable name for a run, fit for a folder: `raft-stale-read-4711`. Two different runs may have the same one. */
export function runId(spec: TestSpec): string {
  const seed = String(spec.seed).slice(0, LONGEST_SEED);
  // A user's own system is named by its file.
  const system = basename(spec.system, extname(spec.system));
  const test = isFunctionTest(spec) ? [spec.workload.slice(0, LONGEST_TEST)] : [];
  const name = [system, ...test, ...spec.bugs].join('-').slice(0, LONGEST - LONGEST_SEED - 1);
  // A dot would hide the folder, and a dash would make a flag of its name.
  const id = `${name}-${seed}`.replace(/[^A-Za-z0-9._-]+/g, '_').replace(/^[.-]+/, '_');
  // Windows drops a dot at the end, and takes `aux.test-1` for a device. A store may go there from any system.
  return id.replace(/\.$/, '_').replace(/^(con|prn|aux|nul|com\d|lpt\d)\./i, '$1_');
}
