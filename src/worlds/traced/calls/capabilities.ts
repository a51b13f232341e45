import { ERRNO } from '../kernel/errno.ts';
import type { Thread } from '../kernel/kernel.ts';
import {
  CAP_LAST_CAP,
  CAP_SETPCAP,
  type Capabilities,
  capability,
  isSubset,
} from '../kernel/users/capabilities.ts';
import {
  has,
  SECBIT_KEEP_CAPS,
  SECBIT_KEEP_CAPS_LOCKED,
  SECBIT_NO_CAP_AMBIENT_RAISE,
  withCapabilities,
} from '../kernel/users/credentials.ts';
import type { HandlerTable } from './handler.ts';
import { threadById } from './processes/signals.ts';

/** The number of `struct __user_cap_data_struct` entries for each version of capget(2). */
const CAPABILITY_SETS: ReadonlyMap<number, number> = new Map([
  [0x19980330, 1],
  [0x20071026, 2],
  [0x20080522, 2],
]);
const _LINUX_CAPABILITY_VERSION_3 = 0x20080522;
const SET_BYTES = 12;

/** Parses the header of capget(2) or capset(2): the target thread and the number of 32-bit parts per set. Returns an errno on failure. */
function capabilityHeader(
  thread: Thread,
): { readonly id: number; readonly parts: number; readonly isProbe: boolean } | number {
  const at = thread.argument(0);
  const header = thread.copy(at, 8);
  const parts = CAPABILITY_SETS.get(header.readUInt32LE(0));
  if (parts !== undefined) return { id: header.readInt32LE(4), parts, isProbe: thread.argument(1) === 0 };
  thread.putInt(at, _LINUX_CAPABILITY_VERSION_3);
  return ERRNO.EINVAL;
}

/** The order of the sets in capget(2). The lower halves of all three come first, then the upper halves. */
const SETS = ['effective', 'permitted', 'inheritable'] as const;

function encodeSets(capabilities: Capabilities, parts: number): Buffer {
  const bytes = Buffer.alloc(parts * SET_BYTES);
  for (let part = 0; part < parts; part++)
    for (const [i, name] of SETS.entries())
      bytes.writeUInt32LE(
        Number(BigInt.asUintN(32, capabilities[name] >> BigInt(32 * part))),
        part * SET_BYTES + 4 * i,
      );
  return bytes;
}

function decodeSets(bytes: Buffer): Pick<Capabilities, (typeof SETS)[number]> {
  const set = (i: number) => {
    let bits64 = 0n;
    for (let at = 4 * i; at < bytes.length; at += SET_BYTES)
      bits64 |= BigInt(bytes.readUInt32LE(at)) << BigInt((32 * (at - 4 * i)) / SET_BYTES);
    return bits64;
  };
  return { effective: set(0), permitted: set(1), inheritable: set(2) };
}

export const CAPABILITY_CALLS: HandlerTable = {
  capget(thread) {
    const header = capabilityHeader(thread);
    // With a null data pointer, the call only probes for the version.
    if (typeof header === 'number') return header === ERRNO.EINVAL && thread.argument(1) === 0 ? 0 : header;
    if (header.id < 0) return ERRNO.EINVAL;
    const target = header.id === 0 ? thread : threadById(thread, header.id);
    if (target === null) return ERRNO.ESRCH;
    if (header.isProbe) return 0;
    thread.put(thread.argument(1), encodeSets(target.credentials.capabilities, header.parts));
    return 0;
  },
  capset(thread) {
    const header = capabilityHeader(thread);
    if (typeof header === 'number') return header;
    if (header.id !== 0 && header.id !== thread.id) return ERRNO.EPERM;
    const requested = decodeSets(thread.copy(thread.argument(1), header.parts * SET_BYTES));
    const { credentials } = thread;
    const current = credentials.capabilities;
    const mayInherit = has(credentials, CAP_SETPCAP) ? current.bounding : current.permitted;
    const isAllowed =
      isSubset(requested.inheritable, current.inheritable | mayInherit) &&
      isSubset(requested.inheritable, current.inheritable | current.bounding) &&
      isSubset(requested.permitted, current.permitted) &&
      isSubset(requested.effective, requested.permitted);
    if (!isAllowed) return ERRNO.EPERM;
    const ambient = current.ambient & requested.permitted & requested.inheritable;
    thread.credentials = withCapabilities(credentials, { ...requested, ambient });
    return 0;
  },
};

// Options of prctl(2).
const PR_GET_KEEPCAPS = 7;
const PR_SET_KEEPCAPS = 8;
const PR_CAPBSET_READ = 23;
const PR_CAPBSET_DROP = 24;
const PR_GET_SECUREBITS = 27;
const PR_SET_SECUREBITS = 28;
const PR_CAP_AMBIENT = 47;
/** Operations of PR_CAP_AMBIENT. */
const [PR_CAP_AMBIENT_IS_SET, PR_CAP_AMBIENT_RAISE, PR_CAP_AMBIENT_LOWER, PR_CAP_AMBIENT_CLEAR_ALL] = [
  1, 2, 3, 4,
];

const SECUREBITS = 0xff;
/** The lock bits. Each is one position above the bit that it locks. */
const SECURE_ALL_LOCKS = 0xaa;

/** Handles the capability options of prctl(2). Returns null for any other option. */
export function controlCapabilities(thread: Thread): number | null {
  const { credentials } = thread;
  const { capabilities: current, securebits } = credentials;
  const [option, value] = [thread.int(0), thread.argument(1)];
  const isValidCapability = (number: number) => number <= CAP_LAST_CAP;
  const setSecurebits = (bits: number) => {
    thread.credentials = { ...credentials, securebits: bits };
    return 0;
  };
  switch (option) {
    case PR_GET_KEEPCAPS:
      return Number((securebits & SECBIT_KEEP_CAPS) !== 0);
    case PR_SET_KEEPCAPS:
      if (value > 1) return ERRNO.EINVAL;
      if ((securebits & SECBIT_KEEP_CAPS_LOCKED) !== 0) return ERRNO.EPERM;
      return setSecurebits(value === 1 ? securebits | SECBIT_KEEP_CAPS : securebits & ~SECBIT_KEEP_CAPS);
    case PR_CAPBSET_READ:
      return isValidCapability(value) ? Number((current.bounding & capability(value)) !== 0n) : ERRNO.EINVAL;
    case PR_CAPBSET_DROP:
      if (!has(credentials, CAP_SETPCAP)) return ERRNO.EPERM;
      if (!isValidCapability(value)) return ERRNO.EINVAL;
      thread.credentials = withCapabilities(credentials, { bounding: current.bounding & ~capability(value) });
      return 0;
    case PR_GET_SECUREBITS:
      return securebits;
    case PR_SET_SECUREBITS: {
      const isLocked = (((securebits & SECURE_ALL_LOCKS) >> 1) & (securebits ^ value)) !== 0;
      const unlocks = (securebits & SECURE_ALL_LOCKS & ~value) !== 0;
      if (isLocked || unlocks || value > SECUREBITS || !has(credentials, CAP_SETPCAP)) return ERRNO.EPERM;
      return setSecurebits(value);
    }
    case PR_CAP_AMBIENT:
      return controlAmbient(thread);
    default:
      return null;
  }
}

function controlAmbient(thread: Thread): number {
  const { credentials } = thread;
  const { ambient, permitted, inheritable } = credentials.capabilities;
  const [operation, number] = [thread.int(1), thread.argument(2)];
  const set = (next: bigint) => {
    thread.credentials = withCapabilities(credentials, { ambient: next });
    return 0;
  };
  if (operation === PR_CAP_AMBIENT_CLEAR_ALL) return number === 0 ? set(0n) : ERRNO.EINVAL;
  if (number > CAP_LAST_CAP) return ERRNO.EINVAL;
  const bit = capability(number);
  if (operation === PR_CAP_AMBIENT_IS_SET) return Number((ambient & bit) !== 0n);
  if (operation === PR_CAP_AMBIENT_LOWER) return set(ambient & ~bit);
  if (operation !== PR_CAP_AMBIENT_RAISE) return ERRNO.EINVAL;
  const mayRaise =
    isSubset(bit, permitted & inheritable) && (credentials.securebits & SECBIT_NO_CAP_AMBIENT_RAISE) === 0;
  return mayRaise ? set(ambient | bit) : ERRNO.EPERM;
}
