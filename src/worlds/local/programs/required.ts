import { existsSync, realpathSync } from 'node:fs';
import { basename, dirname, isAbsolute, join } from 'node:path';
import type { ServerBinary } from '../../../core/world/process-deployment.ts';
import { isOfDistribution, pathTo, SYSTEM_FOLDERS } from '../../servers/program-folders.ts';
import { findProgram, inFolders, installedProgram, isExecutable } from './search-path.ts';

/** Returns the path of a required file, or null if it or one of its companions (`beside`) is missing. */
export function placeOf(required: ServerBinary): string | null {
  const { binary, neededBy } = required;
  const installed = placeInInstallation(required);
  if (installed !== null) return installed;
  // An absolute path names a library or a directory of libraries.
  if (isAbsolute(binary)) {
    const dependent = neededBy === undefined ? null : programIn(required.installedIn, neededBy);
    if (dependent !== null && !isOfDistribution(dependent)) return dependent;
    return existsSync(binary) ? binary : null;
  }
  const found = findProgram(binary);
  if (found === null) return null;
  // The PATH may have symlinks to only some of a package's programs, so also try the link's target directory.
  const places = [found, join(dirname(realpathSync(found)), basename(found))];
  return places.find((place) => programsAt(place, required).every(isExecutable)) ?? null;
}

/** Returns the path of a required file in the selected installation. Null if it is missing or none is selected. */
export function placeInInstallation({ binary, installedIn }: ServerBinary): string | null {
  if (installedIn === undefined) return null;
  if (!isAbsolute(binary)) return installedProgram(binary, installedIn);
  return existsSync(join(installedIn, binary)) ? join(installedIn, binary) : null;
}

/** Finds a program in an installation, falling back to this machine. */
export function programIn(installation: string | undefined, name: string): string | null {
  const installed =
    installation === undefined || isAbsolute(name) ? null : installedProgram(name, installation);
  return installed ?? findProgram(name);
}

/** Resolves a program to its file (null if it is missing) and the PATH to run it with. */
export type FindCommand = (
  program: string,
  upgradedTo?: string,
) => { readonly file: string | null; readonly PATH: string };

/**
 * Returns a resolver for a system's commands. A required program is the first match on the user's PATH, and its
 * companions come from the same directory, so versions never mix. Apart from those directories, a server's PATH has
 * only the system directories, so runs do not depend on the rest of the user's PATH.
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

/** Copies the requirements, pointing them at the installation in `directory`, or at this machine's if it is empty. */
export function installedIn(directory: string, requires: readonly ServerBinary[] = []): ServerBinary[] {
  return requires.map(({ installedIn: _, ...required }) =>
    directory === '' ? required : { ...required, installedIn: directory },
  );
}

/** Returns the paths of a required program and its companions. */
function programsAt(place: string, { beside = [] }: ServerBinary): string[] {
  return [place, ...beside.map((other) => join(dirname(place), other))];
}
