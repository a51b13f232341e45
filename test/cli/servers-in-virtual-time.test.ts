// @module-tag slow
import { expect, test } from 'vitest';
import { temporaryFolder } from '../histories/temporary.ts';
import { keepThreads } from './keep-threads.ts';
import { momus } from './momus.ts';

keepThreads();

const temporary = temporaryFolder();

test('momus test runs servers that are Node programs in the simulator, and momus replay repeats the run', async () => {
  const store = temporary('store');
  const flags = [
    '--nodes',
    '3',
    '--nemesis',
    'kill:interval=1s',
    '--time-limit',
    '2s',
    '--rate',
    '20',
    '--seed',
    '1',
  ];
  const ran = await momus('test', 'antietcd', '--world', 'sim', ...flags, '--store', store);
  expect(ran).toMatchObject({ err: '', code: 0 });
  expect(ran.out).toContain('✓ linearizable');
  const again = await momus('replay', 'antietcd-1', '--store', store);
  expect(again.out).toContain('✓ the same run');
});
