import { constants } from 'node:os';
import { USER } from '../../files/permissions.ts';
import type { Binding } from '../../realm/internals.ts';
import type { Owner } from '../owner.ts';
import { withOverrides } from '../pass-through.ts';

/** Name of the unprivileged user that all programs run as. */
export const USER_NAME = 'user';

/** Users and groups that exist on any Linux system. */
const SYSTEM_ACCOUNTS: ReadonlySet<unknown> = new Set(['root', 'daemon', 'nobody', 'nogroup', 'www-data']);

/** The value that Node's C++ returns for an unknown user or group name. */
const UNKNOWN = 1;

/** `internalBinding('credentials')`: an unprivileged user that cannot change its IDs, and the program's environment. */
export function credentials(owner: Owner, real: Binding): Binding {
  const user = () => USER;
  const throwEperm = (syscall: string): never => {
    const error = new owner.realm.global.Error('EPERM, Operation not permitted');
    throw Object.assign(error, { errno: constants.errno.EPERM, code: 'EPERM', syscall });
  };
  const idSetter = (syscall: string) => (id: unknown) => {
    if (id === USER || id === USER_NAME) return 0;
    return typeof id === 'string' && !SYSTEM_ACCOUNTS.has(id) ? UNKNOWN : throwEperm(syscall);
  };
  const setters = ['setuid', 'seteuid', 'setgid', 'setegid'].map((syscall) => [syscall, idSetter(syscall)]);
  return withOverrides(real, {
    safeGetenv: (name: string) => owner.program.env[name],
    getTempDir: () => owner.program.env.TMPDIR ?? '/tmp',
    getuid: user,
    geteuid: user,
    getgid: user,
    getegid: user,
    getgroups: () => [USER],
    ...Object.fromEntries(setters),
    setgroups: () => throwEperm('setgroups'),
    initgroups: () => throwEperm('initgroups'),
  });
}
