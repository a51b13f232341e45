import type { Aim } from '../../core/faults/aim.ts';
import type { SavedCall } from '../../core/spec/past-failure.ts';
import { evenlyOrdered } from '../crash-points/plan.ts';

/** The most distinct calls at which one fault is tried. */
const MAX_DISTINCT = 200;

/**
 * Chooses the calls at which to try a saved fault: each distinct pair of a call and its predecessor, and then further occurrences
 * up to `runs`. `surveys` has the patterns of the current calls, in order, for each `faults(...)` of the test.
 */
export function callsToTry(
  surveys: readonly (readonly string[])[],
  saved: readonly SavedCall[] | undefined,
  runs: number,
): { readonly aims: readonly Aim[]; readonly doubt?: string | undefined } {
  const current = new Set(surveys.flat());
  const missing = saved?.filter(({ call }) => !current.has(call));
  // Any call may have taken the place of a missing call.
  const isWanted = (call: string): boolean =>
    missing?.length !== 0 || saved!.some((one) => one.call === call);
  const groups = new Map<string, Aim[]>();
  for (const calls of surveys) {
    const counts = new Map<string, number>();
    for (const [i, call] of calls.entries()) {
      const aim = { on: 'call', call, nth: (counts.get(call) ?? 0) + 1 } as const;
      counts.set(call, aim.nth);
      const key = `${calls[i - 1]}\n${call}`;
      if (isWanted(call) && !groups.get(key)?.push(aim)) groups.set(key, [aim]);
    }
  }
  const aims = [...groups.values()]
    .flatMap((group) => evenlyOrdered(group).map((aim, turn) => ({ aim, turn })))
    .sort((a, b) => a.turn - b.turn)
    .slice(0, Math.max(runs, Math.min(groups.size, MAX_DISTINCT)))
    .map(({ aim }) => aim);
  // A similar call or the preceding call shows that the test still reaches that code, and that a fix has rewritten or removed the call.
  const isGone = saved?.every(
    ({ call, after }) => ![...current].some((now) => now === after || isSimilar(now, call)),
  );
  if (isGone) return { aims, doubt: `the saved call is gone: ${saved![0]?.call}` };
  if (aims.length === 0)
    return { aims, doubt: 'the saved call is gone: its host makes no calls during the faults' };
  if (groups.size > MAX_DISTINCT)
    return { aims, doubt: `the saved fault may mean more than ${MAX_DISTINCT} different calls` };
  return { aims };
}

/** Words that say nothing about the table, key or route of a call. */
const COMMON_WORDS =
  /^(get|set|put|post|patch|del|delete|select|insert|update|into|from|where|and|values|returning|public|api|request)$/;

/** Whether two calls go to the same host and name the same table, key or route first. */
function isSimilar(first: string, second: string): boolean {
  const subjectOf = (pattern: string): string => {
    const end = pattern.lastIndexOf(' to ');
    const words =
      pattern
        .slice(0, end)
        .toLowerCase()
        .match(/[a-z_]{3,}/g) ?? [];
    return `${words.find((word) => !COMMON_WORDS.test(word))}${pattern.slice(end)}`;
  };
  return subjectOf(first) === subjectOf(second);
}
