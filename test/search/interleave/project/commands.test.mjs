import { test } from 'momus/test';

const suites = {
  correct: { MODE: 'conflict' },
  failing: { MODE: 'racy', FAIL: 'yes' },
  impatient: { MODE: 'conflict', ABORT: 'yes' },
};
for (const [name, env] of Object.entries(suites))
  test(`${name} suite`, ({ host }) => host('ci').run('runner.mjs', { env }));
