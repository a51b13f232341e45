import type { RunRecord } from '../record/record.ts';

/** The part of vitest's test context that takes annotations, from version 3.2 on. */
interface VitestContext {
  annotate?(message: string, type: string): unknown;
}

/**
 * Gives vitest's reporters the path of a failing test's HTML report, if there is one. The report is not attached, because vitest
 * would copy an attachment into the user's project.
 */
export async function annotateReport(context: VitestContext, { report }: RunRecord): Promise<void> {
  if (report !== undefined) await context.annotate?.(report, 'report');
}

/**
 * Gives vitest's reporters a warning about a blind spot: a reason why a passing test may prove little, such as that no
 * read succeeded.
 */
export async function annotateBlindSpot(context: VitestContext, description: string): Promise<void> {
  await context.annotate?.(`blind spot: ${description}`, 'warning');
}
