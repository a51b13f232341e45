import { outside } from '../../../../core/determinism/thread-state.ts';
import { tryLstat } from '../../disk/real-files.ts';
import { ERRNO } from '../../kernel/errno.ts';
import { CAP_SYS_CHROOT } from '../../kernel/users/capabilities.ts';
import { has } from '../../kernel/users/credentials.ts';
import type { Handler } from '../handler.ts';
import { unsupported } from '../unsupported.ts';
import { pathOf } from './file-names.ts';
import { virtualPathOf } from './real-paths.ts';

/** chroot(2). Only `/` is supported, which images use to drop privileges, as in `chroot --userspec=mysql / mysqld`. */
export const changeRoot: Handler = (thread) => {
  if (!has(thread.credentials, CAP_SYS_CHROOT)) return ERRNO.EPERM;
  const directory = outside(() => tryLstat(pathOf(thread, 0)));
  if (directory === null) return ERRNO.ENOENT;
  if (!directory.isDirectory()) return ERRNO.ENOTDIR;
  return virtualPathOf(thread, 0) === '/'
    ? 0
    : unsupported(thread, 'chroot to a directory other than /', ERRNO.EPERM);
};
