import { test } from 'momus/test';
import { changeOnBothProviders } from './scenario.mjs';

test.each(10)('providers converge after a modification and a deletion', () =>
  changeOnBothProviders({ deletes: true }),
);
