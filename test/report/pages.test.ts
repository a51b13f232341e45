import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { descriptionOf, excerptOf } from '../../catalogue/system-page.ts';
import { workloadsPage } from '../../catalogue/workloads-page.ts';
import { worldsOf } from '../../src/core/world/system.ts';
import { registry } from '../../src/run/registry.ts';
import { ROOT } from '../source-files.ts';

const SIMULATED = Object.values(registry.systems).filter((system) => worldsOf(system)[0] === 'sim');

test('the page of every simulated system says what its data say; npm run docs -- pages regenerates it', () => {
  const old = SIMULATED.filter((system) => {
    const page = readFileSync(join(ROOT, `docs/systems/${system.name}.md`), 'utf8');
    return !page.startsWith(descriptionOf(system));
  });
  expect(old.map(({ name }) => name)).toEqual([]);
});

test('the list of systems names each', () => {
  const list = readFileSync(join(ROOT, 'docs/systems/README.md'), 'utf8');
  expect(SIMULATED.filter(({ name }) => !list.includes(`](${name}.md)`))).toEqual([]);
});

test('the page of the workloads says what their data say; npm run docs -- pages regenerates it', () => {
  expect(readFileSync(join(ROOT, 'docs/systems/workloads.md'), 'utf8')).toBe(workloadsPage());
  for (const name of Object.keys(registry.workloads)) expect(workloadsPage()).toContain(`| \`${name}\` |`);
});

test('the excerpt of a run keeps its first counterexample, failed checkers and measurements', () => {
  const first = '✗ lost\n\n  A write was lost.\n\n    write 1\n\n';
  const kept = '\n\n  ✗ set-full: 2 lost\n  ✓ availability\n    9 of 10 succeeded\n';
  const routine = '  ✓ progress (liveness)\n    expected within 3 s\n  ✓ delivery';
  expect(excerptOf(`${first}  Another.\n\n    write 2${kept}${routine}`)).toBe(`${first}  ...${kept}  ...`);
});
