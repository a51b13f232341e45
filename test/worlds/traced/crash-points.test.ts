// @module-tag slow
// @module-tag traced
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { whyNoVirtualTime } from '../../../src/worlds/traced/support.ts';
import { CRASH_PROJECT } from '../../cli/crash-project.ts';
import { momus } from '../../cli/momus.ts';
import { temporaryFolder } from '../../histories/temporary.ts';

const unsupported = await whyNoVirtualTime();
const temporary = temporaryFolder();

function tested(name: string, file: string, ...flags: string[]) {
  const project = temporary(name.replace(' ', '-'));
  mkdirSync(project);
  for (const [path, text] of Object.entries(CRASH_PROJECT)) writeFileSync(join(project, path), text);
  return momus('test', join(project, file), '-t', name, '--store', join(project, '.momus'), ...flags);
}

test.runIf(unsupported === undefined)(
  'crash points find a file that a traced program rewrites in place',
  async () => {
    const { code, out } = await tested('in place', 'traced.test.mjs');
    expect([code, out]).toEqual([1, expect.stringMatching(/loses power after the truncation of\s+\S*data/)]);
  },
);

test.runIf(unsupported === undefined)(
  'a power loss strikes just after the response of a traced server',
  async () => {
    const { code, out } = await tested('aimed', 'db.test.mjs', '--world', 'virtual');
    expect([code, out]).toEqual([1, expect.stringContaining('hint: db responded to "PUT /1"')]);
  },
);

/** Writes a record and its commit flag through a mapping, with a single msync. */
const MAPPED_LOG = `
#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

int main(int count, char **arguments) {
  int file = open("log", O_RDWR | O_CREAT, 0644);
  if (ftruncate(file, 8192) != 0) return 2;
  fsync(file);
  char *log = mmap(0, 8192, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  if (count > 1) return log[0] > log[4096];
  usleep(1000);
  log[4096] = 1;
  log[0] = 1;
  return msync(log, 8192, MS_SYNC);
}`;

const MAPPED_TEST = `
import { test } from 'momus/test';

test('log', { crashPoints: true, fileSystem: 'ext4' }, async ({ host }) => {
  await host('db').run('./program').catch(() => {});
  await host('db').losePower();
  await host('db').run('./program', 'check');
});`;

test.runIf(unsupported === undefined)(
  'writes through a mapping have a crash point before their sync',
  async () => {
    const project = temporary('mapped');
    mkdirSync(project);
    execFileSync('gcc', ['-x', 'c', '-o', join(project, 'program'), '-'], { input: MAPPED_LOG });
    writeFileSync(join(project, 'log.test.mjs'), MAPPED_TEST);
    const { code, out } = await momus(
      'test',
      join(project, 'log.test.mjs'),
      '--store',
      join(project, '.momus'),
    );
    expect([code, out.replace(/\s+/g, ' ')]).toEqual([
      1,
      expect.stringMatching(/a write to a mapping of \S+, at/),
    ]);
  },
);
