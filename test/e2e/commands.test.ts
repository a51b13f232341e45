// @module-tag slow
// @module-tag e2e
import { beforeAll, test } from 'vitest';
import { PYTHON, TRACING } from '../suite/requirements.ts';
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

test.runIf(TRACING.isMet() && PYTHON.isMet())(
  'the server that `momus init server` writes loses a write',
  async () => {
    await project.momus('init server --dir server');
    const faults =
      '--nemesis partition:kinds=leader,interval=200ms,duration=2s --time-limit 1500ms --settle 1s';
    await project.violation(
      `test ./server/kv.mjs --workload set ${faults} --rate 10 --recovery 0 --seed 1 --no-report`,
      'lost',
    );
  },
);
