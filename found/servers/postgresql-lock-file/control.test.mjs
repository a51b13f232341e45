import { test } from 'momus/test';
import { scenario } from './scenario.mjs';

test.each(20)(
  'the server starts once empty lock files are removed',
  scenario('for file in data/postmaster.pid /tmp/.s.PGSQL.5432.lock; do test -s $file || rm -f $file; done'),
);
