import { minimize } from '../shrink/minimize.ts';
import { withSparedFiles } from './milder-faults.ts';
import { hasSameClass } from './needed-class.ts';
import { FEW_ATTEMPTS, type Match, type ScriptTrials } from './script-trials.ts';

/** The patterns of the files whose loss a failure needs. A power loss also takes the end of a log, or a library that was just unpacked. */
export async function neededFiles(match: Match, trials: ScriptTrials): Promise<readonly string[]> {
  const { lost = [] } = match.cause;
  return minimize(
    lost,
    async (lists) => {
      for (const [i, kept] of lists.entries()) {
        const script = withSparedFiles(
          match.script,
          lost.filter((pattern) => !kept.includes(pattern)),
        );
        const next = await trials.firstShowing(script, kept.length === 0 ? 1 : FEW_ATTEMPTS);
        if (next && (await hasSameClass(next, match, trials))) return i;
      }
      return -1;
    },
    true,
  );
}
