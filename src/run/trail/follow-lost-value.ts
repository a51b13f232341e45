import type { Verdict } from '../../../checkers/checker.ts';
import type { History } from '../../../histories/history.ts';
import { PLACEHOLDER } from '../../../histories/placeholders.ts';
import type { DataTrail, FollowedValue } from '../../core/world/data-trail.ts';
import type { Halt } from '../../core/world/halt.ts';
import type { HappeningListener } from '../../core/world/happening.ts';
import { followedWriteOf } from '../../report/trail/followed-write.ts';
import { Observations } from '../../report/trail/observations.ts';
import { trailOf } from '../../report/trail/trail.ts';

const FOLLOWER = new URL('../../worlds/sim/trace/data-follower.js', import.meta.url).href;

/** Listeners for a replay that follows a lost value. */
export interface Following {
  readonly halt: Halt;
  readonly onHappening: HappeningListener;
  /** The result, once the replay is over. */
  trail(): DataTrail | undefined;
}

/** Prepares to trace the first lost write among a run's violations. Returns undefined if there is none. */
export function followLostValue(verdicts: readonly Verdict[], history: History): Following | undefined {
  const lost = followedWriteOf(verdicts, history);
  // A placeholder occurs in no message or file, so its trail would be wrong.
  if (lost === undefined || PLACEHOLDER.test(lost.value)) return undefined;
  const observations = new Observations();
  return {
    halt: { at: 0, module: FOLLOWER, task: lost satisfies FollowedValue },
    onHappening: observations.listen,
    trail: () => trailOf(lost, observations, history),
  };
}
