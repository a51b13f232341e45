import { readFileSync } from 'node:fs';
import { outside } from '../../../../core/determinism/thread-state.ts';
import { type Account, accountBy } from '../../../local/accounts.ts';
import { tryLstat } from '../../disk/real-files.ts';
import type { MachineFiles } from '../files/machine-files.ts';

/** Looks up a user in the machine's current account files, which may differ from its image's. Returns an error message if there is no such user. */
export function accountOn(files: MachineFiles, user = ''): Account | string {
  return accountBy(user, (path) => {
    const file = files.realTarget(path);
    return outside(() => (tryLstat(file)?.isFile() ? readFileSync(file, 'utf8') : ''));
  });
}
