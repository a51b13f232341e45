// @module-tag slow
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { changesBetween } from '../../../src/cli/commands/replay/what-changed.ts';
import { projectWith } from '../../worlds/hosts/project-with.ts';
import { inShell, storedRun } from '../in-shell.ts';

const TEST = `
import assert from 'node:assert';
import { test } from 'momus/test';
test('it', async ({ record }) => {
  const drawn = await record('draw', null, async () => Math.random());
  assert.ok(drawn === 2);
});`;

test('a replay that no longer fails names a nearby run with the same finding', async () => {
  const folder = projectWith([], { 'it.test.mjs': TEST });
  await inShell(folder, {}, 'test', './it.test.mjs');
  const { id, manifest } = storedRun(folder);
  // Only this seed passes now.
  const history = readFileSync(join(folder, '.momus/runs', id, 'history.jsonl'), 'utf8');
  writeFileSync(join(folder, 'it.test.mjs'), TEST.replace('=== 2', `=== ${/0\.\d{6,}/.exec(history)![0]}`));
  const { code, text } = await inShell(folder, {}, 'replay', id, '--runs', '2');
  expect(text).toContain(`it.test.mjs has changed: it was sha256:${manifest.programs![0]!.hash}`);
  const [, nearby] = /a nearby run has the recorded finding \(failed\): .*?replay (\S+)/.exec(text) ?? [];
  expect(code).toBe(1);
  expect((await inShell(folder, {}, 'replay', nearby!)).text).toMatch(/✗ failed.*✓ the same run/);
});

test('libraries and the CPU are named', () => {
  const common = { momus: '0.4.0', node: 'v22.0.0' };
  const changes = changesBetween(
    {
      ...common,
      platform: { processor: 'Xeon' },
      files: { '/lib/libz.so.1.2': 'aa', '/lib/libc.so.6': 'bb', '/a': 'cc' },
    },
    {
      ...common,
      platform: { processor: 'EPYC' },
      files: { '/lib/libz.so.1.3': 'dd', '/lib/libc.so.6': 'ee', '/b': 'ff' },
    },
    true,
  );
  expect(changes).toEqual({
    software: [
      '/lib/libz.so.1.2 has changed: it was sha256:aa, and is now sha256:dd (/lib/libz.so.1.3)',
      '/lib/libc.so.6 has changed: it was sha256:bb, and is now sha256:ee',
      '/a is missing',
    ],
    readOnce: ['/b is new: only the replay read it'],
    machine: ['it was recorded with processor Xeon, and this is EPYC'],
  });
});
