import { test } from 'momus/test';
import { replicateExpiringField } from './scenario.mjs';

test.each(5)('a replica syncs over two channels', () => replicateExpiringField('yes'));
