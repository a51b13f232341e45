// @module-tag slow
import { writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { UsageError } from '../../../src/core/errors/usage-error.ts';
import { DiskError } from '../../../src/core/world/node-program.ts';
import { blameOf, describeError } from '../../../src/run/perform/describe-error.ts';
import { reportsOf } from '../../../src/search/executor/run-report.ts';
import { StoreError } from '../../../src/store/store-error.ts';

const crashed = (error: unknown) =>
  reportsOf({ testId: 'c' }, [
    { state: 'crashed', seed: 1, error: describeError(error), blame: blameOf(error), run: undefined },
  ]);

/** What a full disk makes Node throw. */
function diskError(): unknown {
  try {
    writeFileSync('/dev/full', 'x');
  } catch (error) {
    return error;
  }
  throw new Error('/dev/full took it');
}

test('a run that a full disk of this machine has ended is no crash of the run', () => {
  expect(() => crashed(diskError())).toThrow(StoreError);
  const told = new UsageError('mine.mjs:3:1: deploy threw', { cause: diskError() });
  expect(() => crashed(told)).toThrow(
    /a run failed because of a disk error on .*: mine.mjs:3:1: deploy threw; choose/,
  );
});

test('a simulated disk that is full is the affair of the run', () => {
  expect(crashed(new DiskError('ENOSPC', 'no room'))).toMatchObject([{ line: { valid: 'crashed' } }]);
});
