import { test } from 'momus/test';
import { deleteThenUpdate } from './scenario.mjs';

test.each(3)('an update in a deleted bounded range is rejected', () => deleteThenUpdate('z'));
