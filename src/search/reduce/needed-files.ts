import { minimize } from '../shrink/minimize.ts';
import { withSparedFiles } from './milder-faults.ts';
import { hasSameClass } from './needed-class.ts';
import { FEW_ATTEMPTS, type Match, type ScriptTrials } from './script-trials.ts';

/** Other seeds may lose further files. The search follows them this many times. */
const MAX_ROUNDS = 3;

/**
 * The patterns of the files that a power loss must spare for a failure to vanish. It also takes the end of a log, or a library that was
 * just unpacked, and those do not matter.
 */
export async function neededFiles(first: Match, trials: ScriptTrials): Promise<string[]> {
  const showsWithout = async (match: Match, spared: readonly string[], attempts = FEW_ATTEMPTS) => {
    const next = await trials.firstShowing(withSparedFiles(match.script, spared), attempts);
    return next && (await hasSameClass(next, match, trials)) ? next : undefined;
  };
  const needed: string[] = [];
  let match: Match | undefined = first;
  for (let round = 0; match !== undefined && round < MAX_ROUNDS; round++) {
    const current: Match = match;
    const { lost = [] } = current.cause;
    const showsWith = async (kept: readonly string[]) =>
      (await showsWithout(
        current,
        lost.filter((one) => !kept.includes(one)),
      )) !== undefined;
    const alone: string[] = [];
    // A trial that spares all these files may still have lost others.
    const rest = await showsWithout(current, lost);
    if (rest !== undefined && !rest.cause.lost?.length) break;
    for (const pattern of lost) if (await showsWith([pattern])) alone.push(pattern);
    const firstThatShows = async (lists: readonly (readonly string[])[]) => {
      for (const [i, kept] of lists.entries()) if (kept.length > 0 && (await showsWith(kept))) return i;
      return -1;
    };
    needed.push(...(alone.length > 0 ? alone : await minimize(lost, firstThatShows)));
    match = await showsWithout(first, needed.toSorted(), FEW_ATTEMPTS + 1);
  }
  return [...new Set(needed)].sort();
}
