// @module-tag slow
// @module-tag traced
import { existsSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { replaceWithShell } from '../../../src/worlds/servers/data-commands.ts';
import type { VirtualKernel } from '../../../src/worlds/traced/kernel/machine.ts';
import { whyNoVirtualTime } from '../../../src/worlds/traced/support.ts';
import { withMachine } from './run-program.ts';

const PYTHON = '/usr/bin/python3';
const canRun = (await whyNoVirtualTime()) === undefined && existsSync(PYTHON);

const PRELUDE = `import ctypes, os
libc = ctypes.CDLL(None)
def put(path, value): os.setxattr(path, 'trusted.a', value)
def show(path): print([os.getxattr(path, name) for name in os.listxattr(path)], end='')
def sync(path): os.fsync(os.open(path, os.O_RDONLY))
`;

type Step = string | ((machine: VirtualKernel) => void);
const kill: Step = (machine) => void machine.kill(true);
const losePower: Step = (machine) => {
  machine.kill(false);
  machine.disk.losePower('lost');
};

/** Runs Python scripts and faults on one machine, which has the durable file `f` and directory `d`. Returns the output. */
function outputOf(...steps: readonly Step[]): string {
  return withMachine(1, (machine, run) =>
    ["open('f', 'w'); os.mkdir('d'); os.sync()", ...steps]
      .map((step) => (typeof step === 'string' ? run(PYTHON, '-Sc', PRELUDE + step).output : step(machine)))
      .join(''),
  );
}

describe.runIf(canRun)('extended attributes', () => {
  const SYNCED = "put('f', b'1'); put('d', b'1'); sync('f'); sync('d')";
  const SHOW = "show('f'); show('d')";

  test.each([
    ['a new value', "put('f', b'2'); put('d', b'2')", "[b'2'][b'2']"],
    ['a removal', "os.removexattr('f', 'trusted.a')", "[][b'1']"],
    ['a new name', "os.setxattr('f', 'user.b', b'2')", "[b'1', b'2'][b'1']"],
    ['a new file', "os.remove('f'); os.rmdir('d'); open('f', 'w'); os.mkdir('d')", '[][]'],
  ])('%s survives a kill, but no power loss before a sync', (_, change, changed) => {
    expect(outputOf(SYNCED, change, kill, SHOW, losePower, SHOW)).toBe(`${changed}[b'1'][b'1']`);
  });

  test('a copy of a data directory has them', () => {
    const copy = JSON.stringify(replaceWithShell('/node/copy', '/node/d'));
    const script = `os.rename('f', 'd/f'); os.spawnvp(os.P_WAIT, 'sh', ${copy}); show('copy'); show('copy/f')`;
    expect(outputOf(SYNCED, script)).toBe("[b'1'][b'1']");
  });

  test('a file of the real machine gets them on its private copy', () => {
    expect(outputOf("put('/etc/fstab', b'1'); show('/etc/fstab')")).toBe("[b'1']");
    expect(outputOf("show('/etc/fstab')")).toBe('[]');
  });
});

test.runIf(canRun)('a semaphore survives a kill, but no power loss', () => {
  const FIND = "print(libc.semget(7, 0, 0) >= 0, end=' ')";
  expect(outputOf('libc.semget(7, 1, 0o1600)', kill, FIND, losePower, FIND)).toBe('True False ');
});
