import { readFileSync } from 'node:fs';
import { outside } from '../../../../core/determinism/thread-state.ts';
import { accountFiles } from '../../../node/machine/system-files.ts';

/** Returns the user or group names in an account file of the real machine, except root and personal accounts. */
function namesIn(file: string): string[] {
  const lines = outside(() => readFileSync(file, 'latin1')).split('\n');
  const entries = lines.map((line) => line.split(':'));
  const isPersonal = (id: number) => id >= 1000 && id < 65_534;
  return entries
    .filter(([, , id]) => !isPersonal(Number(id)))
    .map(([name]) => name!)
    .filter((name) => /^[\w.-]+$/.test(name) && name !== 'root');
}

/** Builds the account files from the real machine's user and group names, so that configuration such as `user www-data` works. */
export function realAccounts(name: string, home: string): Readonly<Record<string, string>> {
  return accountFiles(name, home, {
    users: namesIn('/etc/passwd'),
    groups: namesIn('/etc/group'),
  });
}
