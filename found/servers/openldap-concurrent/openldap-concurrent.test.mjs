import { test } from 'momus/test';
import { modifyOnBothProviders } from './scenario.mjs';

test.each(10)('providers converge after simultaneous modifications', () => modifyOnBothProviders({ gap: 0 }));
