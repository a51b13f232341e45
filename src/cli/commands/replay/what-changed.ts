import { basename } from 'node:path';
import { PROJECT } from '../../../core/runtime/path-view.ts';
import type { Outcome } from '../../../core/spec/outcome.ts';
import { counted } from '../../../core/text/counts.ts';
import type { FileHashes, UsedProgram } from '../../../core/world/used-program.ts';
import type { RunManifest } from '../../../store/run-folder.ts';
import { COMMIT, VERSION } from '../../../version.ts';

/** Everything that a run depends on besides its spec: versions, programs and files. */
export type RunEnvironment = Pick<RunManifest, 'momus' | 'commit' | 'node'> &
  Pick<Outcome, 'platform' | 'servers' | 'programs' | 'files'>;

/** Maximum number of changed files to name. Further files are only counted. */
const MAX_FILES = 5;

const LIBRARY = /\.so(\.[\d.]+)?$/;
const MACHINE_FIELDS = ['kernel', 'processor', 'cpuid'];

/** The differences between the recorded run's circumstances and a replay's. */
export interface Changes {
  /** Changes in the project, in programs and libraries, in Node.js or in Momus. */
  readonly software: readonly string[];
  /** Changes in the kernel or the CPU. */
  readonly machine: readonly string[];
}

/** Compares the circumstances of two runs. `usesNode` means that the run has Node.js programs, which depend on Node's version. */
export function changesBetween(before: RunEnvironment, now: RunEnvironment, usesNode: boolean): Changes {
  const programs = changedPrograms(before.programs ?? [], now.programs ?? []);
  const versions = changedVersions(
    { ...before.platform, ...(programs.length === 0 && before.servers) },
    { ...now.platform, ...now.servers },
  ).filter(([name]) => !programs.some(([program]) => program.name === name));
  const versionChanges = (isMachine: boolean) =>
    versions
      .filter(([name]) => MACHINE_FIELDS.includes(name) === isMachine)
      .map(([name, previous, latest]) => `it was recorded with ${name} ${previous}, and this is ${latest}`);
  const reported = new Set(programs.map(([{ hash }]) => hash));
  const files = before.files && now.files ? changedFiles(before.files, now.files, reported) : [];
  const software = [
    ...programs.map(([previous, latest]) => programChange(previous, latest)),
    ...files.slice(0, MAX_FILES),
    ...(files.length > MAX_FILES ? [`${counted(files.length - MAX_FILES, 'more file')} changed`] : []),
    ...versionChanges(false),
    ...(usesNode && majorOf(before.node) !== majorOf(now.node)
      ? [
          `it was recorded on Node ${before.node.slice(1)}, and this is ${now.node.slice(1)}: unmodified programs replay only on the same major version`,
        ]
      : []),
    ...(isOtherMomus(before, now)
      ? [`Momus has changed: it was recorded by ${buildOf(before)}, and this is ${buildOf(now)}`]
      : []),
  ];
  return { software, machine: versionChanges(true) };
}

/** Names what differs from the recorded run, or says what was compared if nothing does. */
export function whatChanged(
  before: RunEnvironment | undefined,
  now: RunEnvironment,
  usesNode: boolean,
): string {
  if (before === undefined) return 'the run was cut short before it recorded its files and versions';
  const { software, machine } = changesBetween(before, now, usesNode);
  if (software.length + machine.length > 0) return [...software, ...machine].join('; ');
  const count = Object.keys(before.files ?? {}).filter((path) => now.files?.[path] !== undefined).length;
  return count === 0
    ? 'the cause is unknown: the recorded versions match, and the run recorded no file hashes'
    : `the cause is unknown: the recorded versions and the hashes of ${counted(count, 'file')} match`;
}

/**
 * Describes the files whose hashes differ, project files first. `reported` has the old hashes of programs that are
 * already reported.
 */
function changedFiles(before: FileHashes, now: FileHashes, reported: ReadonlySet<string>): string[] {
  const rank = (path: string) => (path.startsWith(`${PROJECT}/`) ? 0 : LIBRARY.test(path) ? 1 : 2);
  const displayPath = (path: string) => path.replace(`${PROJECT}/`, '').replace(/^\/_[^/]+\/_\/_\//, '');
  const stem = (path: string) => basename(path).replace(/\.so\b.*/, '');
  const newLibraries = Object.keys(now).filter((path) => LIBRARY.test(path) && before[path] === undefined);
  return Object.entries(before)
    .filter(([, hash]) => !reported.has(hash))
    .sort(([a], [b]) => rank(a) - rank(b))
    .flatMap(([path, previous]) => {
      const isReplaced = now[path] === undefined && LIBRARY.test(path);
      const currentPath = isReplaced ? newLibraries.find((other) => stem(other) === stem(path)) : path;
      const latest = currentPath === undefined ? undefined : now[currentPath];
      if (latest === undefined || latest === previous) return [];
      const newPath = currentPath === path ? '' : ` (${displayPath(currentPath!)})`;
      return [
        `${displayPath(path)} has changed: it was sha256:${previous}, and is now sha256:${latest}${newPath}`,
      ];
    });
}

/** Pairs each changed program of the recorded run with its replacement of the same name. */
function changedPrograms(
  before: readonly UsedProgram[],
  now: readonly UsedProgram[],
): (readonly [was: UsedProgram, is: UsedProgram])[] {
  const onlyIn = (programs: readonly UsedProgram[], others: readonly UsedProgram[]) =>
    programs.filter(
      ({ name, hash, version }) =>
        !others.some((other) => other.name === name && other.hash === hash && other.version === version),
    );
  const replacements = onlyIn(now, before);
  return onlyIn(before, now).flatMap((previous) => {
    const latest = replacements.find(({ name }) => name === previous.name);
    return latest === undefined ? [] : [[previous, latest] as const];
  });
}

function programChange(previous: UsedProgram, latest: UsedProgram): string {
  if (previous.version === latest.version && (previous.path === latest.path || /\.\w+$/.test(previous.name)))
    return `${previous.name} has changed: it was sha256:${previous.hash}, and is now sha256:${latest.hash}`;
  const text = ({ version, hash, path }: UsedProgram) => `${version ?? `sha256:${hash}`} (${path})`;
  return `${previous.name} has changed: it was ${text(previous)}, and is now ${text(latest)}`;
}

function changedVersions(
  before: Readonly<Record<string, string>>,
  now: Readonly<Record<string, string>>,
): (readonly [name: string, was: string, is: string])[] {
  return Object.entries(now).flatMap(([name, latest]) => {
    const previous = before[name];
    return previous === undefined || previous === latest ? [] : [[name, previous, latest] as const];
  });
}

function isOtherMomus(before: RunEnvironment, now: RunEnvironment): boolean {
  const knowsCommits = before.commit !== undefined && now.commit !== undefined;
  return before.momus !== now.momus || (knowsCommits && before.commit !== now.commit);
}

/** Formats a build, such as `0.3.0 (commit 7107256a)`. */
function buildOf({ momus, commit }: RunEnvironment): string {
  return commit === undefined ? momus : `${momus} (commit ${commit.replace(/^(\w{8})\w*/, '$1')})`;
}

/** Returns the major version, such as `20` for `v20.20.2`. */
function majorOf(version: string): string | undefined {
  return /\d+/.exec(version)?.[0];
}

/** Returns the circumstances of a run that this process has performed. */
export function runEnvironmentOf({ platform, servers, programs, files }: Outcome): RunEnvironment {
  return { momus: VERSION, commit: COMMIT, node: process.version, platform, servers, programs, files };
}
