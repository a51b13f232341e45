// @module-tag slow
// @module-tag serial
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { assemble } from '../../../../src/worlds/local/clock/arm64/assemble.ts';
import { ARM64_SKEW, LISTING } from '../../../../src/worlds/local/clock/arm64/skew-code.ts';
import { patchFor } from '../../../../src/worlds/local/clock/routine.ts';
import { BLOCK_BYTES } from '../../../../src/worlds/local/clock/skew.ts';
import { answerListing } from '../../../../src/worlds/traced/processors/arm64/answer-code.ts';
import { listing } from '../../../../src/worlds/traced/processors/arm64/clock-code.ts';
import { pointListing } from '../../../../src/worlds/traced/processors/arm64/fast-path-code.ts';

/** Debian's binutils-aarch64-linux-gnu. */ import { LISTING as VOIDSTAR } from '../../../../src/worlds/traced/processors/arm64/voidstar-code.ts';

const GNU = 'aarch64-linux-gnu-';
const hasAssembler = spawnSync(`${GNU}as`, ['--version']).status === 0;

function byGnu(text: string): Buffer {
  const folder = mkdtempSync(join(tmpdir(), 'momus-routine-'));
  try {
    execFileSync(`${GNU}as`, ['-march=armv8.5-a', '-o', 'object'], { cwd: folder, input: text });
    execFileSync(`${GNU}objcopy`, ['-O', 'binary', 'object', 'code'], { cwd: folder });
    return readFileSync(join(folder, 'code'));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

test.skipIf(!hasAssembler).each([
  ['skewed clocks', `${LISTING}\n bti c\nactive:\n ret\nblocks:\n ret\n`],
  ['libvoidstar', VOIDSTAR],
  ['virtual clocks', listing(100)],
  ['answers', `${answerListing(true)}\ncall:\n svc #0\nbehind:\n${pointListing(0xaa0103e8)}`],
])('the listing for %s gives the code that the GNU assembler makes of it', (_, text) => {
  expect(Buffer.from(assemble(text).code).toString('hex')).toBe(byGnu(text).toString('hex'));
});

test.each([
  ['b nowhere', 'no label nowhere'],
  ['tbz x0, #0, far', 'it does not fit'],
  ['add x0, x0, #4096', 'it does not fit'],
  ['ldr x0, [x1, #4]', 'it does not fit'],
  ['mov x0, x31', 'no register x31'],
  ['svc #1', 'no such form'],
  ['fadd d0, d0, d0', 'no such instruction'],
])('%s is refused', (line, why) => {
  expect(() => assemble(line, { far: 1 << 15 })).toThrow(`${line}: ${why}`);
});

/** The jump at the head of a `clock_gettime` that begins so, and the routine. */
function patched(head: string) {
  const image = new Uint8Array(0x1000);
  image.set(assemble(head, { elsewhere: 64 }).code, 0x100);
  const vdso = { offsets: { clock_gettime: 0x100, gettimeofday: 0x200 }, tail: 0x400 };
  const { bytes, heads, replaced } = patchFor(image, vdso, new Uint8Array(BLOCK_BYTES), ARM64_SKEW);
  const real = assemble(LISTING, { active: 0, blocks: 0 }).labels.real!;
  const expectReal = (text: string) => {
    const { code } = assemble(text, { second: 0x104 - 0x400 - real, third: 0x108 - 0x400 - real });
    expect(Buffer.from(bytes.subarray(real, real + code.length))).toEqual(code);
  };
  return { jump: heads[0]!.bytes, replaced: replaced[0], expectReal };
}

test('a patch jumps into the tail, where the first instruction goes on in the kernel code', () => {
  const { jump, replaced, expectReal } = patched('cmp w0, #15');
  expect(jump).toEqual(assemble('b tail', { tail: 0x300 }).code);
  expect(replaced).toEqual({ from: 0x100, to: 0x104 });
  expectReal('cmp w0, #15\n b second');
});

test('a function at which guarded calls may arrive stays one', () => {
  const PACIASP = '.inst 0xd503233f';
  const { jump, replaced, expectReal } = patched(`${PACIASP}\n stp x29, x30, [sp, #-16]!`);
  expect(jump).toEqual(assemble('bti c\n b tail', { tail: 0x300 }).code);
  expect(replaced).toEqual({ from: 0x100, to: 0x108 });
  expectReal(`${PACIASP}\n stp x29, x30, [sp, #-16]!\n b third`);
});

test.each(['b elsewhere', 'bti c\n adr x4, elsewhere'])(
  'where %j cannot be moved, the routine makes the system call',
  (head) => {
    patched(head).expectReal('movz x8, #113\n svc #0\n ret');
  },
);
