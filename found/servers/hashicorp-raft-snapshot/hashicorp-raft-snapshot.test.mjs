import { test } from 'momus/test';
import { catchUpFromSnapshot } from './scenario.mjs';

test.each(10)('a node whose log ends after the snapshot catches up', () =>
  catchUpFromSnapshot({ uncommitted: 13 }),
);
