import { assemble, load } from '../../../../src/worlds/local/clock/arm64/assemble.ts';
import { CALL } from '../../../../src/worlds/traced/processors/arm64/calls.ts';

// The programs of x86-64.ts, which says what each does.

/** Sets registers from x0 on, to numbers or to what others hold. */
const given = (values: readonly (number | string)[]) =>
  values
    .map((value, i) => {
      if (typeof value === 'string')
        return value.includes('#') ? `add x${i}, ${value}` : `mov x${i}, ${value}`;
      return value < 0 ? `movn x${i}, #${-value - 1}` : load(`x${i}`, value);
    })
    .join('\n');

type Name = keyof typeof CALL;

export const call = (name: Name, ...values: readonly (number | string)[]) =>
  `${given(values)}\n movz x8, #${CALL[name]}\n svc #0`;

/** By a function that makes any call, as Go does. */
const any = (name: Name, ...values: readonly (number | string)[]) =>
  `${given(values)}\n movz x9, #${CALL[name]}\n bl any`;

const ANY = 'any:\n mov x8, x9\n svc #0\n ret';

export const YIELD = '.inst 0xd503203f';
const NOP = '.inst 0xd503201f';

/** Shares a page, to which x19 leads, with a child, in which x20 is 0. */
export const FORK = `
  ${call('mmap', 0, 4096, 3, 0x21, -1, 0)}
  mov x19, x0
  ${call('clone', 17, 0, 0, 0, 0)}
  mov x20, x0`;

const READ_TWICE = `
  sub sp, sp, #64
  ${any('eventfd2', 1, 0x800)}
  ${any('read', 3, 'sp', 8)}
  ${any('read', 3, 'sp', 8)}
  sub x0, xzr, x0
  ${any('exit')}
  ${ANY}`;

const TALK = `
  sub sp, sp, #64
  ${any('socket', 2, 1, 0)}
  movz x0, #2
  movk x0, #0x700, lsl #16
  movk x0, #0x7f, lsl #32
  movk x0, #0x100, lsl #48
  stp x0, xzr, [sp]
  ${any('bind', 3, 'sp', 16)}
  ${any('listen', 3, 1)}
  ${any('socket', 2, 1, 0)}
  ${any('connect', 4, 'sp', 16)}
  ${any('accept4', 3, 0, 0, 0x800)}
  ${load('x0', Buffer.from('abcdef').readUIntLE(0, 6))}
  str x0, [sp, #16]
  ${any('write', 4, 'sp, #16', 2)}
  ${any('write', 4, 'sp, #18', 4)}
  mov x19, x0
  ${load('x0', 1e6)}
  stp xzr, x0, [sp, #32]
  ${any('nanosleep', 'sp, #32', 0)}
  ${any('read', 5, 'sp, #48', 1)}
  ${any('read', 5, 'sp, #49', 2)}
  add x19, x19, x0
  ${any('read', 5, 'sp, #51', 9)}
  add x19, x19, x0
  ${any('read', 5, 'sp, #56', 9)}
  ${any('write', 1, 'sp, #48', 6)}
  ${any('exit', 'x19')}
  ${ANY}`;

const CHANCE = `
again:
  .inst 0xd53b2413                  // mrs x19, rndr
  b.eq again
  ${call('io_uring_setup')}
  movz x0, #1
  orr x0, x0, x19
  ${call('exit')}`;

const OPENS_FROM_NOTHING = `
  movz x0, #0x78
  stp x0, xzr, [sp, #-16]!
  ${call('openat', 999, 'sp', 0)}
  sub x0, xzr, x0
  ${call('exit')}`;

const COUNTING = `
  sub sp, sp, #48
  add x19, sp, #32
  str xzr, [x19]
  adr x0, handle
  stp x0, xzr, [sp]
  stp xzr, xzr, [sp, #16]
  ${call('rt_sigaction', 14, 'sp', 0, 8)}
  movz x0, #1
  stp x0, xzr, [sp]
  stp x0, xzr, [sp, #16]
  ${call('setitimer', 0, 'sp', 0)}
wait:
  ldr x0, [x19]
  cmp x0, #10
  b.ne wait
  ${call('exit', 0)}
handle:
  ldr x0, [x19]
  add x0, x0, #1
  str x0, [x19]
  ret`;

/** Two processes each add 100 to the same number by these instructions. Exits with the sum. */
export const adding = (instructions: string) => `
  ${FORK}
  movz x21, #100
add:
  ${instructions}
  subs x21, x21, #1
  b.ne add
  cbz x20, exit
  ${call('wait4', -1, 0, 0, 0)}
  ldr x0, [x19]
exit:
  ${call('exit')}`;

const besideChild = (nanos: number, value: number) => `
  ${FORK}
  cbnz x20, parent
  ${load('x0', nanos)}
  stp xzr, x0, [sp, #-16]!
  ${call('nanosleep', 'sp', 0)}
  movz x0, #${value}
  str x0, [x19]
  b exit
parent:`;

const computing = (round: string) => `
  movz x21, #16
again:
  movz x22, #1024
compute:
  ${round}
  subs x22, x22, #1
  b.ne compute
  ${call('getppid')}
  subs x21, x21, #1
  b.ne again`;

const EXIT = `exit:\n ldr x0, [x19]\n ${call('exit')}`;

export const waiting = (round: string) => `
  ${besideChild(1_000_000, 7)}
  ${round}
  ldr x0, [x19]
  cbz x0, parent
  ${EXIT}`;

const TURNS = `
  ${FORK}
  movz x22, #1
  movz x23, #0
  cbnz x20, begin
  movz x22, #0
  movz x23, #1
begin:
  movz x21, #100
turn:
  ${YIELD}
  ldr x0, [x19]
  cmp x0, x22
  b.ne turn
  str x23, [x19]
  subs x21, x21, #1
  b.ne turn
  ${call('exit', 0)}`;

export const listed = (listing: string) => ({ code: assemble(listing).code, entry: 0 });

export const ARM64 = {
  readTwice: listed(READ_TWICE),
  talk: listed(TALK),
  chance: listed(CHANCE),
  opensFromNothing: listed(OPENS_FROM_NOTHING),
  counting: listed(COUNTING),
  race: listed(adding('ldr x0, [x19]\n add x0, x0, #1\n str x0, [x19]')),
  late: listed(`${besideChild(50_000, 1)}\n ${computing('')}\n ${EXIT}`),
  flags: listed(`${computing('mrs x0, nzcv\n msr nzcv, x0')}\n ${call('exit', 7)}`),
  waitsAndComputes: listed(waiting('add x21, x21, #1')),
  waitsWithPause: listed(waiting(YIELD)),
  waitsWithoutPause: listed(waiting(NOP)),
  turns: listed(TURNS),
};
