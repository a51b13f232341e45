import { test } from 'momus/test';
import { modifyOnBothProviders } from './scenario.mjs';

test.each(10)('providers converge after successive modifications', () =>
  modifyOnBothProviders({ gap: '1 s' }),
);
