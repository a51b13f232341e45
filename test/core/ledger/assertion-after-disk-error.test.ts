// @module-tag slow
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { inShell } from '../../cli/in-shell.ts';
import { projectWith } from '../../worlds/hosts/project-with.ts';

const fixture = (name: string): string =>
  readFileSync(new URL(`../../worlds/node/servers/fixtures/${name}`, import.meta.url), 'utf8');

const FLAGS = '--world sim --seed 1 --time-limit 4s --settle 0 --rate 10 --few-successes --no-report';
const DISK = 'disk:kinds=eio,interval=1s,duration=500ms';

test.each([
  ['length > 0', 1, '✗ crashed'],
  ['fsync(fd) == 0', 0, 'excused, since its disk was failing'],
])('a server that asserts %s after a failed write gives exit code %i', async (condition, code, text) => {
  const project = projectWith([], {
    'servers.mjs': fixture('servers.mjs'),
    'server.mjs': fixture('asserting-server.mjs').replace('length > 0', condition),
  });
  const result = await inShell(project, {}, 'test', './server.mjs', '--nemesis', DISK, ...FLAGS.split(' '));
  expect({ code: result.code, text: result.text }).toEqual({ code, text: expect.stringContaining(text) });
});
