import type { RunSummary } from '../../../findings/run-summary.ts';
import { UPGRADE_REMEDY } from '../../../run/judging/versions.ts';

const CAMPAIGN_REMEDY =
  'raise --budget or --seeds, or use momus test --upgrade-from with a long --time-limit';

/** Replaces the advice for an unfinished upgrade, because a general campaign chooses time limits and intervals itself. */
export function withUpgradeAdvice(line: RunSummary): RunSummary {
  const { doubts, names = {} } = line;
  if (!doubts?.some((text) => text.includes(UPGRADE_REMEDY))) return line;
  const reworded = (text: string): string => text.replace(UPGRADE_REMEDY, CAMPAIGN_REMEDY);
  return {
    ...line,
    doubts: doubts.map(reworded),
    names: Object.fromEntries(Object.entries(names).map(([text, name]) => [reworded(text), name])),
  };
}
