// @module-tag slow
// @module-tag e2e
import { expect, test } from 'vitest';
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

test('a test whose setup throws does not count as finding its bug', async () => {
  const project = installed();
  project.write(
    'broken.mjs',
    "import { test } from 'momus/test';\ntest('lost', () => { throw new Error('lost'); });",
  );
  const args = 'test ./broken.mjs --world sim --runs 2 --bail --threads 1 --no-report';
  await expect(project.violation(args, 'lost')).rejects.toThrow('expected the anomaly "lost"');
  await expect(project.violation(args, { kind: 'failed', text: 'deep-equal' })).rejects.toThrow(
    'expected the anomaly',
  );
});
