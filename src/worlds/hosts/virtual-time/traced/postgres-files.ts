import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { postgresFlags } from '../../../servers/postgres.ts';
import type { MachineFiles } from '../../../traced/kernel/files/machine-files.ts';
import { placeMade } from '../../../traced/made-folder.ts';
import { type DatabaseNames, makeDatabase } from '../../installed-programs/new-database.ts';

const DATA = '/node/data/postgres';

/** Gives a machine a new database, if it has none, and returns the arguments of the server. */
export function placeDatabase(binary: string, names: DatabaseNames, files: MachineFiles): string[] {
  if (!existsSync(files.real(DATA))) {
    const programs = dirname(binary);
    const env = { PATH: '/usr/bin:/bin', LANG: 'C' };
    const args = makeDatabase(programs, DATA, names);
    placeMade(DATA, { path: '/bin/sh', args, env }, files, [join(programs, 'initdb'), binary]);
  }
  return postgresFlags(DATA, '/tmp');
}
