// @module-tag slow
// @module-tag traced

import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { GCC, program, TRACING } from '../../../suite/requirements.ts';
import { compile } from '../behaviours/build.ts';
import { runProgram } from '../run-program.ts';
import { compareWithObjdump } from './oracle.ts';

const folder = mkdtempSync(join(tmpdir(), 'momus-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

const isX86 = process.arch === 'x64' && GCC.isMet() && TRACING.isMet();

const BUILDS: Readonly<Record<string, readonly string[]>> = {
  default: [],
  'static and stripped': ['-static', '-s', '-Wl,--no-eh-frame-hdr'],
  'with data in the code segment': ['-Wl,-z,noseparate-code'],
  'stripped, without unwind tables': ['-s', '-fno-asynchronous-unwind-tables'],
  'not position-independent, without unwind tables': ['-s', '-no-pie', '-fno-asynchronous-unwind-tables'],
  'without sections': ['-Wl,-z,noseparate-code'],
};

function build(name: string): string {
  const path = join(mkdtempSync(join(folder, 'build-')), 'lookalikes');
  compile(join(import.meta.dirname, 'lookalikes.c'), path, ['-O1', ...BUILDS[name]!]);
  if (name === 'without sections') writeFileSync(path, readFileSync(path).fill(0, 40, 48).fill(0, 58, 64));
  return path;
}

describe.runIf(isX86).each(Object.keys(BUILDS))('a program built %s', { tags: ['needs-x64'] }, (name) => {
  test('keeps constants and data that look like instructions', () => {
    const path = build(name);
    const native = execFileSync(path, { encoding: 'utf8' });
    expect(runProgram(1, path)).toMatchObject({ code: 0, output: native });
  });

  test('gets the results of rdrand and rdseed from the seed', () => {
    const path = build(name);
    const [first, again, other] = [1, 1, 2].map((seed) => runProgram(seed, path, 'draw').output.split(' '));
    expect(again).toEqual(first);
    expect(first).toHaveLength(5);
    for (const [i, value] of first!.entries()) expect(other![i]).not.toBe(value);
    expect(first![2]).toMatch(/^[0-9a-f]{1,8}$/);
    // A 16-bit rdrand keeps the rest of the register, and clears the zero flag.
    expect(first![4]).toMatch(/^f{12}[0-9a-f]{4}\n$/);
  });
});

test.runIf(isX86)(
  'in the C and C++ libraries, the tracer patches exactly what objdump shows',
  { tags: ['needs-x64'] },
  () => {
    for (const name of ['libc.so.6', 'libstdc++.so.6']) {
      const path = realpathSync(
        execFileSync('gcc', [`-print-file-name=${name}`], { encoding: 'utf8' }).trim(),
      );
      const { patched, wrong, skipped } = compareWithObjdump(path);
      expect({ wrong, skipped }).toEqual({ wrong: [], skipped: [] });
      expect(patched.length).toBeGreaterThan(0);
    }
  },
);

test.runIf(isX86 && program('lscpu', 'util-linux').isMet())('lscpu runs', { tags: ['needs-x64'] }, () => {
  expect(compareWithObjdump('/usr/bin/lscpu').wrong).toEqual([]);
  expect(runProgram(1, '/usr/bin/lscpu', '-p').code).toBe(0);
});

test.runIf(isX86)(
  'a damaged file has no patches in bytes that no table describes',
  { tags: ['needs-x64'] },
  () => {
    const path = build('default');
    const bytes = readFileSync(path);
    const all = compareWithObjdump(path).patched.length;
    const frames = /\.eh_frame_hdr +\w+ +\w+ +\w+ +(\w+)/.exec(
      execFileSync('objdump', ['-h', path], { encoding: 'utf8' }),
    );
    const at = Number.parseInt(frames![1]!, 16);
    writeFileSync(path, bytes.fill(0x7f, at + 8, at + 64));
    const { patched, wrong } = compareWithObjdump(path);
    expect(wrong).toEqual([]);
    expect(patched.length).toBeLessThanOrEqual(all);
  },
);

const ARM64_LISTING = `
  .globl _start
  .type _start, %function
_start:
  .cfi_startproc
  ldr x1, pool
  mrs x2, cntvct_el0
  bl unlisted
  br x1
pool:
  .word 0xd28007e8, 0xd4000001, 0xd53be040, 0     // mov x8, #63; svc #0; mrs x0, cntvct_el0
  .cfi_endproc
  .size _start, .-_start
unlisted:
  mov x8, #63
  svc #0
  ret
table:
  .word 0xd28007e8, 0xd4000001, 0xd53be040
`;

test.runIf(spawnSync('aarch64-linux-gnu-as', ['--version']).status === 0)(
  'on arm64, literal pools and tables in the code section are not patched',
  () => {
    const path = join(folder, 'arm64');
    execFileSync('aarch64-linux-gnu-as', ['-o', `${path}.o`], { input: ARM64_LISTING });
    execFileSync('aarch64-linux-gnu-ld', ['-o', path, `${path}.o`]);
    const { patched, ...rest } = compareWithObjdump(path, 'arm64');
    expect(patched.map((place) => place.split(': ')[1])).toEqual([
      'mrs x2, cntvct_el0',
      'mov x8, #0x3f // #63',
    ]);
    expect(rest).toEqual({ wrong: [], skipped: [], lookalikes: 4 });
  },
);
