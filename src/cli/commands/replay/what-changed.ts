import { resolve } from 'node:path';
import type { Outcome } from '../../../core/spec/outcome.ts';
import { counted } from '../../../core/text/counts.ts';
import type { UsedProgram } from '../../../core/world/used-program.ts';
import { isPath } from '../../../run/user-files/user-module.ts';
import type { RunManifest } from '../../../store/run-folder.ts';
import { COMMIT, VERSION } from '../../../version.ts';
import { changedFiles } from './changed-files.ts';

/** Everything that a run depends on besides its spec: versions, programs and files. */
export type RunEnvironment = Pick<RunManifest, 'momus' | 'commit' | 'node'> &
  Pick<Outcome, 'platform' | 'servers' | 'programs' | 'files'> & {
    /** The user's test file or module, which locates the project. */
    readonly entry?: string | undefined;
  };

const MACHINE_FIELDS = ['kernel', 'processor', 'cpuid'];

/** The differences between the recorded run's circumstances and a replay's. */
export interface Changes {
  /** Changes in the project, in programs and libraries, in Node.js or in Momus. */
  readonly software: readonly string[];
  /** Changes in the kernel or the CPU. */
  readonly machine: readonly string[];
  /** See `FileChanges.readOnce`. */
  readonly readOnce: readonly string[];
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
  const reported = new Set(programs.flat().map(({ hash }) => hash));
  const files = before.files && now.files && changedFiles(before.files, now.files, reported, now.entry);
  const software = [
    ...programs.map(([previous, latest]) => programChange(previous, latest)),
    ...(files?.changed ?? []),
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
  return { software, machine: versionChanges(true), readOnce: files?.readOnce ?? [] };
}

/** Names what differs from the recorded run, or says what was compared if nothing does. */
export function whatChanged(
  before: RunEnvironment | undefined,
  now: RunEnvironment,
  usesNode: boolean,
): string {
  if (before === undefined) return 'the run was cut short before it recorded its files and versions';
  const { software, machine, readOnce } = changesBetween(before, now, usesNode);
  const all = [...software, ...readOnce, ...machine];
  if (all.length > 0) return all.join('; ');
  const count = Object.keys(before.files ?? {}).filter((path) => now.files?.[path] !== undefined).length;
  return count === 0
    ? 'the cause is unknown: the recorded versions match, and the run recorded no file hashes'
    : `the cause is unknown: the recorded versions and the hashes of ${counted(count, 'file')} match`;
}

/** Names the changes in the tested code, which can change a verdict even if the history stays the same. */
export function changedCode(before: RunEnvironment | undefined, now: RunEnvironment): readonly string[] {
  if (before === undefined) return [];
  return changesBetween(before, { ...now, momus: before.momus, commit: before.commit }, false).software;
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
export function runEnvironmentOf({
  spec,
  platform,
  servers,
  programs,
  files,
}: Pick<Outcome, 'spec' | 'platform' | 'servers' | 'programs' | 'files'>): RunEnvironment {
  const entry = isPath(spec.system) ? resolve(spec.system) : undefined;
  return { momus: VERSION, commit: COMMIT, node: process.version, platform, servers, programs, files, entry };
}
