import { existsSync, realpathSync } from 'node:fs';
import { basename, dirname, isAbsolute, join } from 'node:path';
import type { ServerBinary } from '../../../core/world/process-deployment.ts';
import { isOfDistribution, pathTo, SYSTEM_FOLDERS } from '../../servers/program-folders.ts';
import { findProgram, inFolders, installedProgram, isExecutable } from './search-path.ts';

/** Where something is that a system requires; null: it is missing, or what must stand beside it is. */
export function placeOf(required: ServerBinary): string | null {
  const { binary, neededBy } = required;
  const installed = placeInInstallation(required);
  if (installed !== null) return installed;
  // A library, or a folder of them.
  if (isAbsolute(binary)) {
    const user = neededBy === undefined ? null : programIn(required.installedIn, neededBy);
    if (user !== null && !isOfDistribution(user)) return user;
    return existsSync(binary) ? binary : null;
  }
  const found = findProgram(binary);
  if (found === null) return null;
  // Only some programs of a package may have links on the PATH.
  const places = [found, join(dirname(realpathSync(found)), basename(found))];
  return places.find((place) => programsAt(place, required).every(isExecutable)) ?? null;
}

/** Where the selected installation has a required file; null if it lacks the file, or none is selected. */
export function placeInInstallation({ binary, installedIn }: ServerBinary): string | null {
  if (installedIn === undefined) return null;
  if (!isAbsolute(binary)) return installedProgram(binary, installedIn);
  return existsSync(join(installedIn, binary)) ? join(installedIn, binary) : null;
}

/** A program of an installation, or else of this machine. */
export function programIn(installation: string | undefined, name: string): string | null {
  const installed =
    installation === undefined || isAbsolute(name) ? null : installedProgram(name, installation);
  return installed ?? findProgram(name);
}

/** The file of a program, null where it is not on this machine, and the PATH that it has when it runs. */
export type FindCommand = (
  program: string,
  upgradedTo?: string,
) => { readonly file: string | null; readonly PATH: string };

/**
 * Finds the commands of a system, and the PATH for them. A required program is the first on the user's PATH, and those
 * that belong to it come from the same folder, so that versions never mix. Otherwise the PATH of servers has only the
 * machine's own folders: no run depends on what else a user has on the PATH.
 */
export function commandsWith(requires: readonly ServerBinary[] = []): FindCommand {
  const files = requires.flatMap((required) => {
    const place = isAbsolute(required.binary) ? null : placeOf(required);
    return place === null ? [] : programsAt(place, required);
  });
  const known = new Map(files.map((file) => [basename(file), file]));
  return (program, upgradedTo) => {
    if (upgradedTo !== undefined) return commandsWith(installedIn(upgradedTo, requires))(program);
    const file = known.get(program) ?? programIn(requires[0]?.installedIn, program);
    const own = file === null || isAbsolute(program) ? [] : [file];
    return { file, PATH: pathTo([...files, ...own], (one) => inFolders(basename(one), SYSTEM_FOLDERS)) };
  };
}

/** Copies of the requirements, taken from the installation in this directory; empty: from the machine's own. */
export function installedIn(directory: string, requires: readonly ServerBinary[] = []): ServerBinary[] {
  return requires.map(({ installedIn: _, ...required }) =>
    directory === '' ? required : { ...required, installedIn: directory },
  );
}

/** A required program, and those that must stand beside it. */
function programsAt(place: string, { beside = [] }: ServerBinary): string[] {
  return [place, ...beside.map((other) => join(dirname(place), other))];
}
