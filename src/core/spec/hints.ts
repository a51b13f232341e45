import type { Verdict } from '../../../checkers/checker.ts';
import { printable } from '../../../histories/text/printable.ts';

/** Whether a note names a likely cause of the violation, such as an unsynced file. Reports show these notes first. */
export function isCauseHint(note: string): boolean {
  return note.startsWith('hint: ');
}

/** Adds hints about the cause of a failure to the notes of the first invalid verdict. A passing run gets no hints. */
export function withHints(verdicts: readonly Verdict[], hints: readonly string[] = []): Verdict[] {
  const failed = hints.length === 0 ? undefined : verdicts.find(({ valid }) => valid === false);
  return verdicts.map((verdict) =>
    verdict === failed ? { ...verdict, notes: [...(verdict.notes ?? []), ...hints.map(printable)] } : verdict,
  );
}

/** Like `withHints`, for hints about unsynced files. If all failures name damaged files, it omits the hints about other files. */
export function withDurabilityHints(verdicts: readonly Verdict[], hints: readonly string[] = []): Verdict[] {
  const failed = verdicts.filter(({ valid }) => valid === false);
  const mayExplain = (hint: string, { details }: Verdict) =>
    (details?.damagedFiles as readonly string[] | undefined)?.some((file) => hint.includes(file)) ?? true;
  return withHints(
    verdicts,
    hints.filter((hint) => failed.some((verdict) => mayExplain(hint, verdict))),
  );
}
