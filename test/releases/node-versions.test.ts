import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { requireSupportedNode } from '../../src/worlds/node/realm/internals.ts';
import { TESTED_NODES } from '../e2e/node-versions.ts';
import { ROOT } from '../source-files.ts';

const { NODE_VERSIONS, whyUnsupported } = await import(join(ROOT, 'bin/node-version.mjs'));

const textOf = (file: string): string => readFileSync(join(ROOT, file), 'utf8');

function simulates(version: string): boolean {
  try {
    requireSupportedNode(version);
    return true;
  } catch {
    return false;
  }
}

test('engines has only ranges of the form that the command understands', () => {
  expect(JSON.parse(textOf('package.json')).engines.node).toMatch(/^\^\d+\.\d+\.0( \|\| \^\d+\.\d+\.0)*$/);
});

test('engines accepts exactly the versions on which the simulator runs', () => {
  const all = Array.from({ length: 40 * 40 }, (_, i) => `${Math.floor(i / 40)}.${i % 40}.0`);
  const accepted = all.filter((version) => whyUnsupported(version) === null);
  expect(accepted).toEqual(all.filter(simulates));
  expect(accepted).toEqual(expect.arrayContaining(['20.19.0', '22.13.0', '24.0.0', '26.3.0']));
});

test.each([
  ['bin/momus.mjs', '20.18.3', 64],
  ['bin/momus.mjs', '25.2.1', 64],
  ['scripts/setup.mjs', '22.12.0', 1],
  ['scripts/setup.mjs', '27.0.0', 1],
])('%s rejects Node %s', (file, version, code) => {
  const pretend = `data:text/javascript,Object.defineProperty(process.versions, 'node', { value: '${version}' })`;
  const { status, stderr } = spawnSync(process.execPath, ['--import', pretend, join(ROOT, file)], {
    encoding: 'utf8',
  });
  expect(stderr).toContain(`Momus needs Node ${NODE_VERSIONS}; this is ${version}`);
  expect(status).toBe(code);
});

test.each(['README.md', 'docs/getting-started.md'])('%s names these versions', (page) => {
  expect(textOf(page)).toContain(`Node ${NODE_VERSIONS}`);
});

test('CI runs each of the major versions', () => {
  const tested = [TESTED_NODES.oldest, ...TESTED_NODES.others].map((version) => version.split('.')[0]);
  expect([...new Set(tested)].sort()).toEqual(NODE_VERSIONS.match(/(?<![.\d])\d+/g));
});
