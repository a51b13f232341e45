import { test } from 'momus/test';
import { catchUpAfterConflict } from './scenario.mjs';

test.each(10)('a deposed leader catches up from several batches', () =>
  catchUpAfterConflict({ batchBytes: 200 }),
);
