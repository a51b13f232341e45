import { test } from 'momus/test';
import { deleteThenUpdate } from './scenario.mjs';

test.each(3)('an update in a deleted open range is rejected', () => deleteThenUpdate('\0'));
