import { test } from 'momus/test';
import { changeOnBothProviders } from './scenario.mjs';

test.each(10)('providers converge after two modifications', () => changeOnBothProviders({ deletes: false }));
