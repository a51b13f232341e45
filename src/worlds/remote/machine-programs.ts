import { isAbsolute } from 'node:path';
import type { ServerBinary } from '../../core/world/process-deployment.ts';
import {
  DISTRIBUTION,
  isDistributionFile,
  LOCAL_FOLDERS,
  OFF_PATH_FOLDERS,
  POSTGRES_VERSIONS,
  pathTo,
  SYSTEM_FOLDERS,
} from '../servers/program-folders.ts';
import { lineOf } from './reach/shell.ts';
import type { Session } from './session.ts';

/** The result of searching a machine for a system's programs. */
export interface MachinePrograms {
  readonly missing: readonly ServerBinary[];
  /** The PATH under which the programs that are present are found. */
  readonly path: string;
}

/**
 * Shell functions. `look NAME COMPANION...` prints `missing`, or `found` followed by two fields per program: its file,
 * and the file of the same name in the system directories. It also tries a symlink's target directory, because only
 * some programs of a package may be linked.
 */
const LOOK = String.raw`
first() { name=$1; shift; for folder; do [ -f "$folder/$name" ] && [ -x "$folder/$name" ] && echo "$folder/$name" && return; done; }
whole() { folder=$1; shift; for name; do [ -x "$folder/$name" ] || return; done; }
look() {
  case $1 in /*) [ -e "$1" ] && echo found || echo missing; return ;; esac
  found=$(first "$1" ${lineOf(LOCAL_FOLDERS)} $(ls -dvr ${POSTGRES_VERSIONS}/*/bin 2>/dev/null) ${lineOf([...OFF_PATH_FOLDERS, ...DISTRIBUTION])})
  [ -z "$found" ] || for place in "$(dirname "$found")" "$(dirname "$(readlink -f "$found")")"; do
    whole "$place" "$@" || continue
    printf found
    for name; do printf '\t%s\t%s' "$(cd "$place/$(dirname "$name")" && pwd)/$(basename "$name")" "$(first "$(basename "$name")" ${lineOf(SYSTEM_FOLDERS)})"; done
    echo
    return
  done
  echo missing
}`;

/** Searches a machine for a system's required programs. */
export async function findPrograms(
  session: Session,
  requires: readonly ServerBinary[] = [],
): Promise<MachinePrograms> {
  const commands = requires.map(({ binary, beside = [] }) => `look ${lineOf([binary, ...beside])}`);
  const output = requires.length === 0 ? '' : await session.run([LOOK.trim(), ...commands].join('\n'));
  const lines = output.split('\n').map((line) => line.split('\t'));
  const systemFileOf = new Map<string, string | null>();
  for (const [, ...files] of lines)
    for (let i = 0; i < files.length; i += 2) systemFileOf.set(files[i]!, files[i + 1] || null);
  const isMissing = (binary: string) =>
    lines[requires.findIndex((required) => required.binary === binary)]?.[0] === 'missing';
  // A library need not be installed if the program that needs it comes from outside the distribution, which bundles it.
  const isBundled = ({ binary, neededBy }: ServerBinary) =>
    isAbsolute(binary) &&
    [...systemFileOf.keys()].some((file) => file.endsWith(`/${neededBy}`) && !isDistributionFile(file));
  return {
    missing: requires.filter((required) => isMissing(required.binary) && !isBundled(required)),
    path: pathTo([...systemFileOf.keys()], (file) => systemFileOf.get(file) ?? null),
  };
}
