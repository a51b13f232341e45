// The crash points that a search must check, because a saved test has failed at one of them.
import { counted } from '../../core/text/counts.ts';
import type { CrashPoint } from '../../core/world/crash-points.ts';
import { describeAction } from '../../core/world/sites.ts';
import { type PlannedPoint, withinLimit } from './plan.ts';

/** The saved crash point, as far as it is known. Files of releases up to 0.5.0 have no action. */
export interface Focus {
  readonly host?: string | undefined;
  readonly action?: string | undefined;
}

/** The points in focus may have this many times the states of the search's limit. */
const LIMIT_FACTOR = 10;

/** Names the step of a point, without numbers and calling functions. */
export function actionOf({ action: { call, target } }: CrashPoint): string {
  return describeAction({ call, target });
}

/** The points of the saved action. If the host no longer takes that action, as after many fixes, all points of the host. */
export function inFocus(points: readonly PlannedPoint[], { host, action }: Focus): PlannedPoint[] {
  const ofHost = points.filter(({ point }) => host === undefined || point.host === host);
  const ofAction = ofHost.filter(({ point }) => actionOf(point) === action);
  return ofAction.length > 0 ? ofAction : ofHost;
}

/** Like `withinLimit`, but with a larger limit for the points in `focused`. */
export function withinLimits(
  points: readonly PlannedPoint[],
  focused: readonly PlannedPoint[],
  limit: number,
): PlannedPoint[] {
  if (focused.length === 0) return withinLimit(points, limit);
  // `withinLimit` may copy a point, but keeps its address.
  const chosen = new Map(
    [...withinLimit(points, limit), ...withinLimit(focused, LIMIT_FACTOR * limit)].map((planned) => [
      planned.point.address,
      planned,
    ]),
  );
  return points.flatMap(({ point }) => chosen.get(point.address) ?? []);
}

/** Says why a search without a failure has not checked the points in focus; undefined if it has. `results` is by the key of a state. */
export function doubtAbout(
  focused: readonly PlannedPoint[],
  results: ReadonlyMap<string, string>,
  { host = 'the test' }: Focus,
): string | undefined {
  if (focused.length === 0) return `the saved crash point is gone: ${host} has no crash points any more`;
  const keys = [...new Set(focused.flatMap(({ states }) => states.map(({ key }) => key)))];
  const untried = keys.filter((key) => !results.has(key)).length;
  if (untried > 0)
    return `the limit left out ${counted(untried, 'crash state')} that may be the saved state; shorten the test, or raise its option crashPoints`;
  return keys.some((key) => results.get(key) === 'recovered')
    ? undefined
    : 'the saved crash point was not checked: after a crash there, the test ends early or expects work that the crash prevented';
}
