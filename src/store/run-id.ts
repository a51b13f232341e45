import { basename, extname } from 'node:path';
import { isFunctionTest, type TestSpec } from '../core/spec/test-spec.ts';

/** Maximum length of an ID. File names are limited to 255 bytes, and some consist of the ID and a suffix. */
const MAX_LENGTH = 160;
const MAX_SEED_LENGTH = 32;
/** Maximum number of characters taken from the name of a function test. */
const MAX_TEST_LENGTH = 40;

/** Returns a readable ID for a run, usable as a directory name: `raft-stale-read-4711`. Different runs may get the same ID. */
export function runId(spec: TestSpec): string {
  const seed = String(spec.seed).slice(0, MAX_SEED_LENGTH);
  // A user's own system is named by its file.
  const system = basename(spec.system, extname(spec.system));
  const test = isFunctionTest(spec) ? [spec.workload.slice(0, MAX_TEST_LENGTH)] : [];
  const name = [system, ...test, ...spec.bugs].join('-').slice(0, MAX_LENGTH - MAX_SEED_LENGTH - 1);
  // A leading dot would hide the directory, and a leading dash would make its name look like a flag.
  const id = `${name}-${seed}`.replace(/[^A-Za-z0-9._-]+/g, '_').replace(/^[.-]+/, '_');
  // Windows drops a trailing dot, and treats `aux.test-1` as a device. A store may be copied to Windows from any system.
  return id.replace(/\.$/, '_').replace(/^(con|prn|aux|nul|com\d|lpt\d)\./i, '$1_');
}
