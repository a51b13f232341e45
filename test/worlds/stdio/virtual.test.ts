// @module-tag slow
// @module-tag serial
import { chmodSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { whyNoVirtualTime } from '../../../src/worlds/traced/support.ts';
import { inShell } from '../../cli/in-shell.ts';
import { projectWith } from '../hosts/project-with.ts';
import { runNodes } from './run-nodes.ts';

const can = (await whyNoVirtualTime()) === undefined;

const FAULTS = '--world virtual --nemesis partition:interval=300ms,duration=1s';

test.runIf(can)('nodes give the same run from a seed in virtual time', async () => {
  const line = `-w broadcast --node-count 4 --rate 5 ${FAULTS} -- once`;
  const first = await runNodes('broadcast.mjs', line);
  expect(first.found).toContain('missing');
  expect(await runNodes('broadcast.mjs', line)).toEqual(first);
});

test.runIf(can)('nodes run in virtual time by default, with their variables and a journal', async () => {
  const echo = readFileSync(join(import.meta.dirname, 'nodes/echo.sh'), 'utf8');
  const folder = projectWith([], {
    'echo.sh': echo.replace('    echo)', '    echo) echo "$NOISE" ;;\n    other)'),
  });
  chmodSync(join(folder, 'echo.sh'), 0o755);
  const flags = '-w echo --bin ./echo.sh --node-count 1 --time-limit 1 --log-net-send'.split(' ');
  const { text } = await inShell(folder, { NOISE: 'hiss' }, 'maelstrom', 'test', ...flags);
  expect(text).toContain('invalid JSON; write log output to stderr hiss');
  expect(text).not.toContain('please report');
  const id = readdirSync(join(folder, '.momus/runs'))[0]!;
  const textOf = (file: string) => readFileSync(join(folder, '.momus/runs', id, file), 'utf8');
  expect(textOf('spec.yaml')).toMatch(/world: virtual.*NOISE: hiss/s);
  expect(textOf('messages.jsonl')).toContain('init_ok');
});
