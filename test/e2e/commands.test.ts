// @module-tag slow
// @module-tag e2e
import { test } from 'vitest';
import { projects } from './project.ts';

const { installed } = projects();

test.each([
  ['service', 'shop.test.mjs --runs 2 --threads 2', 'no seat is sold twice'],
  ['library', 'notes.test.mjs', { kind: 'failed', text: 'Unexpected end of JSON input at notes.mjs' }],
  ['algorithm', 'register.mjs --nemesis partition --seed 1', 'stale-read'],
])('the test that `momus init %s` writes finds its bug', async (kind, args, anomaly) => {
  const project = installed();
  await project.momus(`init ${kind} --dir first`);
  await project.violation(`test ./first/${args} --no-report`, anomaly);
});
