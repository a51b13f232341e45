import type { NodeId } from '../faults/fault.ts';

/** The names of the release in `upgradeFrom` and of the release under test. Other versions are named by their directories. */
export const PREVIOUS = 'previous';
export const CURRENT = 'current';

/** The files of one version of a system. */
export interface Version {
  readonly name: string;
  /** Its installation. Empty for the machine's own, and absent for the release under test. */
  readonly directory?: string;
  /** Pairs each path in the module's commands with this version's file or directory. */
  readonly paths: readonly (readonly [declared: string, actual: string])[];
  /** The nodes on which it has the same code as the release under test. */
  readonly unchanged: readonly NodeId[];
}

/** Matches the absolute paths in an option, a class path or a shell command. */
export const EMBEDDED_PATHS = /(?<![\w./~})-])(?:\/[^\s/:;,='"*()<>|&]+)+/g;

/** Replaces the paths in an argument or a variable with those of a version. */
export function inVersion({ paths }: Version, text: string): string {
  const actual = new Map(paths);
  return actual.get(text) ?? text.replace(EMBEDDED_PATHS, (path) => actual.get(path) ?? path);
}
