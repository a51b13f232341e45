import { ERRNO } from '../kernel/errno.ts';
import type { Thread } from '../kernel/kernel.ts';
import { CAP_SETGID } from '../kernel/users/capabilities.ts';
import {
  type Changed,
  has,
  type Ids,
  setFsId,
  setId,
  setRealAndEffective,
  setResIds,
  UNCHANGED,
} from '../kernel/users/credentials.ts';
import type { Handler, HandlerTable } from './handler.ts';
import { markAsRejecting } from './unsupported.ts';

type Kind = 'user' | 'group';

const get =
  (kind: Kind, which: keyof Ids): Handler =>
  ({ credentials }) =>
    credentials[kind][which];

/** Reads a UID or GID argument, which may be `UNCHANGED`. */
export function idAt(thread: Thread, i: number): number {
  const id = thread.int(i);
  return id === UNCHANGED ? id : id >>> 0;
}

/** getresuid(2) and getresgid(2). */
const getResIdsHandler =
  (kind: Kind): Handler =>
  (thread) => {
    const { real, effective, saved } = thread.credentials[kind];
    for (const [i, id] of [real, effective, saved].entries()) thread.putInt(thread.argument(i), id | 0);
    return 0;
  };

function applyChange(thread: Thread, changed: Changed): number {
  if (changed === null) return ERRNO.EPERM;
  thread.credentials = changed;
  return 0;
}

const set =
  (kind: Kind): Handler =>
  (thread) =>
    idAt(thread, 0) === UNCHANGED
      ? ERRNO.EINVAL
      : applyChange(thread, setId(thread.credentials, kind, idAt(thread, 0)));

const setReIdsHandler =
  (kind: Kind): Handler =>
  (thread) =>
    applyChange(thread, setRealAndEffective(thread.credentials, kind, idAt(thread, 0), idAt(thread, 1)));

const setResIdsHandler =
  (kind: Kind): Handler =>
  (thread) =>
    applyChange(
      thread,
      setResIds(thread.credentials, kind, [idAt(thread, 0), idAt(thread, 1), idAt(thread, 2)]),
    );

const setFileSystemId =
  (kind: Kind): Handler =>
  (thread) => {
    const before = thread.credentials[kind].files;
    const requested = idAt(thread, 0);
    if (requested !== UNCHANGED) thread.credentials = setFsId(thread.credentials, kind, requested);
    return before;
  };

const NGROUPS_MAX = 65_536;

/** Calls that get and set user and group IDs (credentials(7)). */
export const USER_CALLS: HandlerTable = {
  getuid: get('user', 'real'),
  geteuid: get('user', 'effective'),
  getgid: get('group', 'real'),
  getegid: get('group', 'effective'),
  getresuid: getResIdsHandler('user'),
  getresgid: getResIdsHandler('group'),
  setuid: set('user'),
  setgid: set('group'),
  setreuid: setReIdsHandler('user'),
  setregid: setReIdsHandler('group'),
  setresuid: setResIdsHandler('user'),
  setresgid: setResIdsHandler('group'),
  setfsuid: setFileSystemId('user'),
  setfsgid: setFileSystemId('group'),
  getgroups(thread) {
    const { groups } = thread.credentials;
    const capacity = thread.int(0);
    if (capacity === 0) return groups.length;
    if (capacity < groups.length) return ERRNO.EINVAL;
    thread.put(thread.argument(1), new Uint8Array(Uint32Array.from(groups).buffer));
    return groups.length;
  },
  // Always fails on a single-user machine, where no program has CAP_SETGID.
  setgroups: markAsRejecting('forbidden', (thread) => {
    if (!has(thread.credentials, CAP_SETGID)) return ERRNO.EPERM;
    const count = thread.int(0);
    if (count < 0 || count > NGROUPS_MAX) return ERRNO.EINVAL;
    const bytes = thread.copy(thread.argument(1), 4 * count);
    const groups = Array.from({ length: count }, (_, i) => bytes.readUInt32LE(4 * i));
    thread.credentials = { ...thread.credentials, groups: groups.sort((a, b) => a - b) };
    return 0;
  }),
};
