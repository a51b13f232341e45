import { test } from 'momus/test';
import { writeAfterFailedCommits } from './scenario.mjs';

test.each(20)('the database accepts writes after a failed commit', () =>
  writeAfterFailedCommits({ reboots: false }),
);
