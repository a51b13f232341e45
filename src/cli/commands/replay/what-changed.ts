import type { Outcome } from '../../../core/spec/outcome.ts';
import type { UsedProgram } from '../../../core/world/used-program.ts';
import type { RunManifest } from '../../../store/run-folder.ts';

/** Everything outside its spec on which a run depends. */
export type Circumstances = Pick<RunManifest, 'momus' | 'commit' | 'node'> &
  Pick<Outcome, 'platform' | 'servers' | 'programs'>;

/** Lists the changes that may explain why a replay diverges. `isUnmodified`: the run has Node.js programs, so Node's version matters. */
export function whatChanged(
  before: Circumstances | undefined,
  now: Circumstances,
  isUnmodified: boolean,
): string {
  const unknown = 'the program, a package or Momus has changed since it was recorded';
  if (before === undefined) return unknown;
  const programs = changedPrograms(before.programs ?? [], now.programs ?? []);
  const versions = changedVersions(
    { ...before.platform, ...(programs.length === 0 && before.servers) },
    { ...now.platform, ...now.servers },
  ).filter(([name]) => !programs.some(([program]) => program.name === name));
  const reasons = [
    ...programs.map(([was, is]) => programChange(was, is)),
    ...versions.map(([name, was, is]) => `it was recorded with ${name} ${was}, and this is ${is}`),
    ...(isUnmodified && majorOf(before.node) !== majorOf(now.node)
      ? [
          `it was recorded on Node ${before.node.slice(1)}, and this is ${now.node.slice(1)}: unmodified programs replay only on the same major version`,
        ]
      : []),
    ...(isOtherMomus(before, now)
      ? [`Momus has changed: it was recorded by ${buildOf(before)}, and this is ${buildOf(now)}`]
      : []),
  ];
  return reasons.length === 0 ? unknown : reasons.join('; ');
}

/** Pairs each changed program of the recorded run with its replacement of the same name. */
function changedPrograms(
  before: readonly UsedProgram[],
  now: readonly UsedProgram[],
): (readonly [was: UsedProgram, is: UsedProgram])[] {
  const onlyIn = (these: readonly UsedProgram[], others: readonly UsedProgram[]) =>
    these.filter(
      ({ name, hash, version }) =>
        !others.some((other) => other.name === name && other.hash === hash && other.version === version),
    );
  const replacements = onlyIn(now, before);
  return onlyIn(before, now).flatMap((was) => {
    const is = replacements.find(({ name }) => name === was.name);
    return is === undefined ? [] : [[was, is] as const];
  });
}

function programChange(was: UsedProgram, is: UsedProgram): string {
  if (was.path === is.path && was.version === is.version)
    return `${was.name} has changed since it was recorded`;
  const text = ({ version, hash, path }: UsedProgram) => `${version ?? `sha256:${hash}`} (${path})`;
  return `${was.name} has changed: it was ${text(was)}, and is now ${text(is)}`;
}

function changedVersions(
  before: Readonly<Record<string, string>>,
  now: Readonly<Record<string, string>>,
): (readonly [name: string, was: string, is: string])[] {
  return Object.entries(now).flatMap(([name, is]) => {
    const was = before[name];
    return was === undefined || was === is ? [] : [[name, was, is] as const];
  });
}

function isOtherMomus(before: Circumstances, now: Circumstances): boolean {
  const knowsCommits = before.commit !== undefined && now.commit !== undefined;
  return before.momus !== now.momus || (knowsCommits && before.commit !== now.commit);
}

/** Formats a build, such as `0.3.0 (commit 7107256a)`. */
function buildOf({ momus, commit }: Circumstances): string {
  return commit === undefined ? momus : `${momus} (commit ${commit.replace(/^(\w{8})\w*/, '$1')})`;
}

/** The major version: `20` for `v20.20.2`. */
function majorOf(version: string): string | undefined {
  return /\d+/.exec(version)?.[0];
}
