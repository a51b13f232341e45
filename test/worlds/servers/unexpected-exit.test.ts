import { writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { ProcessLog } from '../../../src/worlds/servers/process-log.ts';
import { unexpectedExit } from '../../../src/worlds/servers/unexpected-exit.ts';
import { temporaryFolder } from '../../histories/temporary.ts';

const temporary = temporaryFolder();

const end = (code: number | null, signal: string | null = null) => ({ process: 'store', code, signal });

test.each([
  ['its message', end(1), 'ready\npanic: no quorum\n', 'panic: no quorum'],
  ['what it printed last, where nothing looks wrong', end(3), 'ready\nbye\n', 'it last printed: bye'],
  ['its silence', end(null, 'SIGSEGV'), '', 'it printed nothing'],
  [
    'what it printed last, not an error that it had survived, where a signal ended it',
    end(null, 'SIGKILL'),
    'ERROR a request\nready\n',
    'it last printed: ready',
  ],
  [
    'the same where a shell passed that signal on',
    end(139),
    'ERROR a request\nready\n',
    'it last printed: ready',
  ],
  [
    'the exception that made it abort',
    end(null, 'SIGABRT'),
    "terminate called after throwing an instance of 'int'\n",
    "terminate called after throwing an instance of 'int'",
  ],
  [
    'the program that is missing',
    end(127),
    'nsenter: failed to execute /opt/stored: No such file or directory\n',
    'cannot execute /opt/stored: No such file or directory',
  ],
])('a process that ended is explained by %s', (_, how, printed, error) => {
  expect(unexpectedExit(how, printed)).toMatchObject({ ...how, error });
});

test('only what a process has printed since its last start counts', () => {
  const file = temporary('store.log');
  const log = new ProcessLog(file);
  log.markStart();
  expect(log.sinceStart()).toBe('');
  writeFileSync(file, 'panic: first\n');
  expect(log.sinceStart()).toBe('panic: first\n');
  log.markStart();
  writeFileSync(file, 'ready\n', { flag: 'a' });
  expect(log.sinceStart()).toBe('ready\n');
});

test.each([
  ['error: peer is slow, retrying\n', ['quota']],
  ['error: no such key\nready\nerror: no such key\n', ['quota']],
  ['ready\nerror: the index is broken\n', undefined],
])('an abort after %j is named by the frames %j', (printed, frames) => {
  expect(unexpectedExit({ ...end(134), frames: ['quota'] }, printed).frames).toEqual(frames);
});
