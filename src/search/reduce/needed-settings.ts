import { dependsOnFaults } from '../../findings/cause.ts';
import { drawnSettings, settingName, withoutSettings } from '../../findings/drawn-settings.ts';
import { minimize } from '../shrink/minimize.ts';
import { hasSameClass } from './needed-class.ts';
import { FEW_ATTEMPTS, type Match, type ScriptTrials } from './script-trials.ts';
import type { Failing } from './trial-causes.ts';

/** A bug rarely needs more settings. If more remain, the trials without them have probably passed only because their schedules differed. */
const MAX_SETTINGS = 3;

/** Removes the drawn settings that a failure can do without. It needs the others only if it is frequent with them. */
export async function neededSettings(
  { test, cause }: Failing,
  found: Match,
  isProven: boolean,
  trials: ScriptTrials,
): Promise<{ match: Match; settings: string[] }> {
  const drawn = drawnSettings(found.script, test);
  let match = found;
  const showsWith = async (kept: readonly string[], attempts?: number) => {
    const removed = drawn.filter((setting) => !kept.includes(setting)).map(settingName);
    const next = await trials.firstShowing(withoutSettings(found.script, removed), attempts);
    // Another bug with a milder class must not stand in for a failure that needs a power loss.
    const isSame = next && (!dependsOnFaults(cause) || (await hasSameClass(next, found, trials)));
    if (isSame) match = next;
    return Boolean(isSame);
  };
  if (
    drawn.length === 0 ||
    (await showsWith([], isProven ? undefined : 1)) ||
    !(await trials.isFrequent(found.script))
  )
    return { match, settings: [] };
  const firstThatShows = async (lists: readonly (readonly string[])[]) => {
    for (const [i, list] of lists.entries()) if (await showsWith(list, FEW_ATTEMPTS)) return i;
    return -1;
  };
  let needed = await minimize(drawn, firstThatShows, true);
  for (const setting of needed.length > MAX_SETTINGS ? [] : needed) {
    const others = needed.filter((other) => other !== setting);
    if (await showsWith(others)) needed = others;
  }
  return { match, settings: needed.length > MAX_SETTINGS || trials.isOver ? [] : [...needed] };
}
