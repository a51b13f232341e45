// @module-tag slow
// @module-tag e2e
import { test } from 'vitest';
import { nightlyUnless } from '../suite/tags.ts';
import { projects } from './project.ts';

const { installed } = projects();

for (const [kind, args, anomaly] of [
  ['service', 'shop.test.mjs --runs 2 --threads 2', 'no seat is sold twice'],
  ['library', 'notes.test.mjs', { kind: 'failed', text: 'Unexpected end of JSON input at notes.mjs' }],
  ['algorithm', 'register.mjs --nemesis partition --seed 1', 'stale-read'],
] as const)
  test(
    `the test that \`momus init ${kind}\` writes finds its bug`,
    nightlyUnless(kind === 'library'),
    async () => {
      const project = installed();
      await project.momus(`init ${kind} --dir first`);
      await project.violation(`test ./first/${args} --no-report`, anomaly);
    },
  );
