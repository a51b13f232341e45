import { readFileSync } from 'node:fs';
import { outside } from '../../../../core/determinism/thread-state.ts';
import { type Account, accountBy } from '../../../local/accounts.ts';
import { lookAt } from '../../disk/look-at.ts';
import type { MachineFiles } from '../files/machine-files.ts';

/** Looks up a user in the files of a machine, which may differ from those of its image by now. A text says that there is none. */
export function accountOn(files: MachineFiles, given = ''): Account | string {
  return accountBy(given, (path) => {
    const file = files.realTarget(path);
    return outside(() => (lookAt(file)?.isFile() ? readFileSync(file, 'utf8') : ''));
  });
}
