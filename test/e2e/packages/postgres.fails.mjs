import { counter } from 'momus/checkers';
import { test } from 'momus/test';
import { depositing } from './programs/depositing.mjs';

test.each(5)(
  'express, pg and PostgreSQL: a balance that is read and written loses deposits',
  async (tools) => {
    await depositing(tools, 'wrong');
    await tools.check(counter());
  },
);
