import { test } from 'momus/test';
import { catchUpFromSnapshot } from './scenario.mjs';

test.each(10)('a node whose log ends before the snapshot catches up', () =>
  catchUpFromSnapshot({ uncommitted: 3 }),
);
