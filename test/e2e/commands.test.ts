// @module-tag slow
// @module-tag e2e
import { beforeAll, test } from 'vitest';
import { type Project, projects } from './project.ts';

const { installed } = projects();
let project: Project;

beforeAll(() => {
  project = installed();
});

for (const [kind, args, anomaly] of [
  ['service', 'shop.test.mjs --runs 2 --threads 2', 'no seat is sold twice'],
  ['library', 'notes.test.mjs', { kind: 'failed', text: 'Unexpected end of JSON input at notes.mjs' }],
  ['algorithm', 'register.mjs --nemesis partition --seed 1', 'stale-read'],
] as const)
  test(`the test that \`momus init ${kind}\` writes finds its bug`, async () => {
    await project.momus(`init ${kind} --dir ${kind}`);
    await project.violation(`test ./${kind}/${args} --no-report`, anomaly);
  });
