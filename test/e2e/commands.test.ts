// @module-tag slow
// @module-tag e2e
import { expect, test } from 'vitest';
import { projects } from './project.ts';

const { installed } = projects();

test('a bug is found, replayed, checked again and saved as a regression', async () => {
  const project = installed();
  const run = 'raft-stale-leader-read-6';
  const short = '--seed 6 --time-limit 8s --settle 2s';
  await project.momus(`test raft ${short}`);
  await project.violation(`test raft --bug stale-leader-read ${short}`);
  expect(await project.violation(`replay ${run}`)).toContain('✓ the same run');
  await project.violation(`check .momus/runs/${run}/history.jsonl`);
  await project.momus(`save ${run} regressions --runs 2`);
  await project.violation('regress regressions --junit reports/momus.xml --sarif reports/momus.sarif');
  expect(project.read('reports/momus.xml')).toContain('<failure');
  expect(project.read('reports/momus.sarif')).toMatch(/"ruleId": *"stale-read"/);
  await project.momus('regress regressions --known');
});

test.each([
  ['service', 'shop.test.mjs --runs 2'],
  ['library', 'notes.test.mjs'],
  ['algorithm', 'register.mjs --nemesis partition --seed 1'],
])('the test that `momus init %s` writes finds its bug', async (kind, args) => {
  const project = installed();
  await project.momus(`init ${kind} --dir first`);
  await project.violation(`test ./first/${args} --no-report`);
});
