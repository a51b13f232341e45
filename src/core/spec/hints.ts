import type { Verdict } from '../../../checkers/checker.ts';
import { printable } from '../../../histories/text/printable.ts';

/** Adds hints about the cause of a failure to the notes of the first invalid verdict. A passing run gets no hints. */
export function withHints(verdicts: readonly Verdict[], hints: readonly string[] = []): Verdict[] {
  const failed = hints.length === 0 ? undefined : verdicts.find(({ valid }) => valid === false);
  return verdicts.map((verdict) =>
    verdict === failed ? { ...verdict, notes: [...(verdict.notes ?? []), ...hints.map(printable)] } : verdict,
  );
}
