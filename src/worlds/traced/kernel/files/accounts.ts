import { readFileSync } from 'node:fs';
import { outside } from '../../../../core/determinism/thread-state.ts';
import { accountFiles } from '../../../node/machine/system-files.ts';

/** Names of the users or groups of the real machine, but for root. */
function namesIn(file: string): string[] {
  const lines = outside(() => readFileSync(file, 'latin1')).split('\n');
  return lines.map((line) => line.split(':')[0]!).filter((name) => /^[\w.-]+$/.test(name) && name !== 'root');
}

/** The files in which programs look up users and groups, with those of the real machine, since settings name them, as in `user www-data`: so a program may give its files to another, or become it. */
export function realAccounts(name: string, home: string): Readonly<Record<string, string>> {
  return accountFiles(name, home, { users: namesIn('/etc/passwd'), groups: namesIn('/etc/group') });
}
