import type { Declaration } from './declared.ts';

/** A test, by the path of its file in the repository and its full name. */
export interface NamedTest {
  readonly file: string;
  readonly name: string;
}

/** Why a test was skipped, and whether CI accepts that. */
export interface JudgedSkip {
  readonly reason: string;
  readonly isAccepted: boolean;
}

/** Explains a skip by the declared requirements. `canInstall`: CI runs as root with apt and micromamba, so only excused requirements may be unmet. */
export function judgeSkip(
  { file, name }: NamedTest,
  declared: readonly Declaration[],
  canInstall: boolean,
): JudgedSkip {
  const unmet = declared
    .filter((row) => file.startsWith(row.path) && (row.name?.test(name) ?? true))
    .flatMap(({ needs }) => needs)
    .filter((requirement) => !requirement.isMet());
  if (unmet.length === 0)
    return {
      reason: 'this machine meets every requirement declared in test/skips/declared.ts',
      isAccepted: false,
    };
  const excuses = unmet.filter(({ isExcused }) => isExcused);
  const needs = new Set((excuses.length > 0 ? excuses : unmet).map((requirement) => requirement.needs));
  const reason = `needs ${[...needs].join('; ')}`;
  if (excuses.length > 0 || !canInstall) return { reason, isAccepted: true };
  return { reason: `${reason}, which .ci/run must provide`, isAccepted: false };
}
