import { readFileSync } from 'node:fs';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { openKoffi } from '../../../core/runtime/koffi.ts';
import { openLibc } from '../../../core/runtime/libc.ts';
import type { Libc } from '../libc.ts';

const SYS_BPF: Readonly<Record<string, number>> = { x64: 321, arm64: 280 };
const BPF_PROG_LOAD = 5;
const BPF_PROG_TYPE_SOCKET_FILTER = 1;
const BPF_FUNC_GET_SOCKET_UID = 47;
const TUNSETFILTEREBPF = 0x800454e1;

type Instruction = readonly [opcode: number, registers: number, offset: number, immediate: number];

/**
 * An eBPF filter that passes the IPv4 packets of root's sockets. It also passes TCP segments without SYN: they cannot
 * open a connection, and those of a socket in TIME_WAIT have no owner. It returns the number of bytes to keep.
 */
const PROGRAM: readonly Instruction[] = [
  [0xbf, 0x16, 0, 0], // r6 = r1, the packet
  [0x85, 0, 0, BPF_FUNC_GET_SOCKET_UID],
  [0x15, 0, 12, 0], // if (r0 == 0) pass
  [0x30, 0, 0, 9], // r0 = protocol
  [0x55, 0, 8, 6], // if (r0 != IPPROTO_TCP) drop
  [0x28, 0, 0, 6], // r0 = flags and fragment offset
  [0x45, 0, 6, 0x3fff], // if (it is a fragment) drop
  [0x30, 0, 0, 0], // r0 = version and header length
  [0x57, 0, 0, 15], // r0 &= 15
  [0x67, 0, 0, 2], // r0 <<= 2
  [0x50, 0, 0, 13], // r0 = packet[r0 + 13], the TCP flags
  [0x57, 0, 0, 2], // r0 &= TH_SYN
  [0x15, 0, 2, 0], // if (r0 == 0) pass
  [0xb7, 0, 0, 0], // drop: r0 = 0
  [0x95, 0, 0, 0], // exit
  [0xb7, 0, 0, 65_535], // pass: r0 = the largest packet
  [0x95, 0, 0, 0], // exit
];

/**
 * Makes a TUN device drop the packets of other accounts, and packets that this machine forwards. The filter ends with the
 * device. A routing rule would not do, because a socket that is bound to the device needs no route.
 *
 * Throws a `UsageError` if the kernel denies the filter, unless no other account exists or the user allows them.
 */
export function admitOnlyRoot(device: number, libc: Libc): void {
  if (process.env.MOMUS_OTHER_ACCOUNTS === 'allow' || attachFilter(device, libc) || isOnlyAccount()) return;
  throw new UsageError(
    "the linux world: the kernel denies the bpf(2) filter that keeps other accounts from the run's servers; " +
      'run Momus as an ordinary user, whose network is private, or set MOMUS_OTHER_ACCOUNTS=allow if you trust every account here',
  );
}

/** Whether the user namespace maps a single user, like the one that Momus creates for an ordinary user. */
function isOnlyAccount(): boolean {
  return /^\s*0\s+\d+\s+1\s*$/.test(readFileSync('/proc/self/uid_map', 'utf8'));
}

function attachFilter(device: number, libc: Libc): boolean {
  const call = SYS_BPF[process.arch];
  if (call === undefined) return false;
  const koffi = openKoffi();
  // The zero after the instructions is the program's license, an empty string.
  const code = Buffer.alloc(PROGRAM.length * 8 + 1);
  for (const [i, [opcode, registers, offset, immediate]] of PROGRAM.entries()) {
    code.set([opcode, registers], i * 8);
    code.writeInt16LE(offset, i * 8 + 2);
    code.writeInt32LE(immediate, i * 8 + 4);
  }
  const attributes = Buffer.alloc(24);
  attributes.writeUInt32LE(BPF_PROG_TYPE_SOCKET_FILTER, 0);
  attributes.writeUInt32LE(PROGRAM.length, 4);
  attributes.writeBigUInt64LE(koffi.address(code), 8);
  attributes.writeBigUInt64LE(koffi.address(code) + BigInt(code.length - 1), 16);
  // The kernel ignores the last argument, which keeps `code` from being collected.
  const bpf = openLibc().func(
    'long syscall(long call, long command, void *attributes, long size, void *code)',
  );
  const program = Number(bpf(call, BPF_PROG_LOAD, attributes, attributes.length, code));
  if (program < 0) return false;
  const result = libc.ioctl(device, TUNSETFILTEREBPF, new Uint8Array(Int32Array.of(program).buffer));
  // In a worker thread, `closeSync` warns about a descriptor that Node did not open.
  openLibc().func('int close(int fd)')(program);
  return result === 0;
}
