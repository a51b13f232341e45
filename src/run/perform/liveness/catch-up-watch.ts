import { list } from '../../../../checkers/history/describe.ts';
import { CATCH_UP, STUCK_CHANGE, type StuckChange } from '../../../../histories/stuck-events.ts';
import { printable } from '../../../core/text/in-quotes.ts';
import { MILLISECOND, type Nanos, SECOND } from '../../../core/world/nanos.ts';
import type { Laggard } from '../../../core/world/world.ts';
import type { Monitor } from '../monitor.ts';
import type { Liveness } from './liveness.ts';
import { MODULE_ERROR } from './member-watch.ts';

const FIRST_PAUSE: Nanos = 100 * MILLISECOND;

/** How long to wait for a node that need not catch up. */
const EXCUSED_WAIT: Nanos = 5 * SECOND;

/** Demands that every node passes the deployment's `caughtUp`. It follows the recovery check, whose updates expose a stopped replica. */
export function catchUpWatch(
  { state, bound, doubts }: Liveness,
  findLaggards: () => Promise<readonly Laggard[]>,
  onCaughtUp: () => Promise<void>,
): Monitor {
  const excuseFor = (laggards: readonly Laggard[]): string | undefined =>
    (bound.isRequired ? state.excuses.reasonBesidesCrashes : state.excuses.reason) ??
    (laggards.every(({ node }) => state.excuses.possiblyRemoved.has(node))
      ? 'a delayed request may have removed them'
      : undefined);

  return {
    async afterFinale() {
      if (state.isStuck || state.isDown || state.hasFailed || doubts.isUndecided) return;
      const began = bound.reading();
      let laggards = await findLaggards();
      for (let backoff = FIRST_PAUSE; laggards.length > 0; backoff *= 2) {
        await state.sleep(bound.pauseIn({ began }, backoff));
        const [until, earlier] = [state.world.now(), laggards.map(({ node }) => node)];
        // A node must pass only once, since background writes keep replicas slightly apart.
        laggards = (await findLaggards()).filter(({ node }) => earlier.includes(node));
        if (laggards.length === 0) break;
        const what = `${list(laggards.map(({ node }) => node))} did not catch up`;
        const [excuse, waited] = [excuseFor(laggards), until - began.time];
        if (excuse !== undefined && waited >= EXCUSED_WAIT)
          return doubts.addBlindSpot(`${what}, but ${excuse}`);
        const status = bound.statusOf({ began, until }, 'reads');
        if (status === 'pending') continue;
        if (status === 'undecided') return doubts.addClockExcuse(what);
        const bug = laggards.find(({ response }) => MODULE_ERROR.test(response));
        if (bug !== undefined) return doubts.addUndecided(`caughtUp has a bug: ${bug.response}`);
        state.isStuck = true;
        for (const { node, response } of laggards) {
          const lines = bound.lines.of([node]);
          const value: StuckChange = { step: CATCH_UP, response: printable(response), waited, lines };
          state.report({ f: STUCK_CHANGE, node, value });
        }
        return;
      }
      await bound.restarts.finish();
      await onCaughtUp();
    },
  };
}
