import { test } from 'momus/test';
import { readAtDeposedLeader } from './scenario.mjs';

test.each(10)('a read after VerifyLeader is not stale', () => readAtDeposedLeader({ usesLog: false }));
