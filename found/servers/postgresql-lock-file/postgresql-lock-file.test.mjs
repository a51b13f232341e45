import { test } from 'momus/test';
import { scenario } from './scenario.mjs';

test.each(20)('the server starts after a crash', scenario());
