// @module-tag slow
// @module-tag serial
import { expect, test } from 'vitest';
import { whyNoVirtualTime } from '../../../src/worlds/traced/support.ts';
import { hasPython } from './has-python.ts';
import { runNodes } from './run-nodes.ts';

const can = (await whyNoVirtualTime()) === undefined;

const FAULTS = '--world virtual --nemesis partition:interval=300ms,duration=1s';

test.runIf(can)('nodes of a shell and of Node give the same run from a seed in virtual time', async () => {
  const line = `-w broadcast --node-count 4 --rate 5 ${FAULTS} -- once`;
  const first = await runNodes('broadcast.mjs', line);
  expect(first.found).toContain('missing');
  expect(await runNodes('broadcast.mjs', line)).toEqual(first);
  const echo = `-w echo --node-count 1 --rate 5 --world virtual`;
  expect((await runNodes('echo.sh', echo)).found).toEqual([]);
});

test.runIf(can && hasPython)('so do those of Python, killed and paused', async () => {
  const line = '-w unique-ids --node-count 2 --rate 10 --world virtual --nemesis kill,pause -- counter';
  const first = await runNodes('unique_ids.py', line);
  expect(first.found).toContain('duplicated');
  expect(await runNodes('unique_ids.py', line)).toEqual(first);
});
