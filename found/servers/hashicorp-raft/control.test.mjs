import { test } from 'momus/test';
import { readAtDeposedLeader } from './scenario.mjs';

test.each(10)('a read through the log is not stale', () => readAtDeposedLeader({ usesLog: true }));
