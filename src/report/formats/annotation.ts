import type { RunRecord } from '../record/record.ts';

/** The part of vitest's test context that takes annotations, from version 3.2 on. */
interface Annotated {
  annotate?(message: string, type: string): unknown;
}

/**
 * Gives vitest's reporters the path of a failing test's HTML report, if there is one. The report is not attached, because vitest
 * would copy an attachment into the user's project.
 */
export async function annotateReport(context: Annotated, { report }: RunRecord): Promise<void> {
  if (report !== undefined) await context.annotate?.(report, 'report');
}

/** Gives vitest's reporters a blind spot of a test that passed. */
export async function annotateBlindSpot(context: Annotated, description: string): Promise<void> {
  await context.annotate?.(`blind spot: ${description}`, 'warning');
}
