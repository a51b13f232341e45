import { list } from '../../../../checkers/history/describe.ts';
import { CATCH_UP, STUCK_CHANGE, type StuckChange } from '../../../../histories/stuck-events.ts';
import { MODULE_ERROR } from '../../../core/errors/module-error.ts';
import { printable } from '../../../core/text/in-quotes.ts';
import { MILLISECOND, type Nanos, SECOND } from '../../../core/world/nanos.ts';
import type { Laggard } from '../../../core/world/world.ts';
import type { Integrity } from '../integrity.ts';
import type { Monitor } from '../monitor.ts';
import type { Liveness } from './liveness.ts';

const FIRST_PAUSE: Nanos = 100 * MILLISECOND;

/** How long to wait for a node that need not catch up. */
const EXCUSED_WAIT: Nanos = 5 * SECOND;

/** The nodes that still failed `caughtUp` after this time. */
interface Lag {
  readonly laggards: readonly Laggard[];
  readonly waited: Nanos;
  readonly isClockToBlame?: boolean;
  readonly excuse?: string;
}

/**
 * Demands that every node passes the deployment's `caughtUp`, both `before` and `after` the recovery check: its updates may cure a stuck
 * replica, or expose a stopped one. Both results are reported afterwards, since an outage is the better finding.
 * So is a failed integrity check: a replica with wrong data fails `caughtUp` without lagging.
 */
export function catchUpWatch(
  { state, bound, doubts }: Liveness,
  findLaggards: () => Promise<readonly Laggard[]>,
  integrity: Integrity,
): { readonly before: Monitor; readonly after: Monitor } {
  const excuseFor = (laggards: readonly Laggard[]): string | undefined =>
    (bound.isRequired ? state.excuses.reasonBesidesCrashes : state.excuses.reason) ??
    (laggards.every(({ node }) => state.excuses.possiblyRemoved.has(node))
      ? 'a delayed request may have removed them'
      : undefined);
  const hasEnded = (): boolean =>
    state.isStuck || state.isDown || state.hasFailed || doubts.isUndecided || integrity.hasFailed();

  /** With `isFirst`, it leaves busy servers to the recovery check, which ends a livelock early. */
  async function awaitLaggards(isFirst: boolean): Promise<Lag | undefined> {
    const began = bound.reading();
    let laggards = await findLaggards();
    for (let backoff = FIRST_PAUSE; laggards.length > 0; backoff *= 2) {
      await state.sleep(bound.pauseIn({ began }, backoff));
      const [until, earlier] = [state.world.now(), laggards.map(({ node }) => node)];
      // A node must pass only once, since background writes keep replicas slightly apart.
      laggards = (await findLaggards()).filter(({ node }) => earlier.includes(node));
      if (laggards.length === 0 || (isFirst && bound.loadIn({ began }) !== undefined)) break;
      const [excuse, waited] = [excuseFor(laggards), until - began.time];
      if (excuse !== undefined && waited >= EXCUSED_WAIT) return { laggards, waited, excuse };
      const status = bound.statusOf({ began, until }, 'reads');
      if (status !== 'pending') return { laggards, waited, isClockToBlame: status === 'undecided' };
    }
    return undefined;
  }

  function report({ laggards, waited, isClockToBlame, excuse }: Lag): void {
    const what = `${list(laggards.map(({ node }) => node))} did not catch up`;
    const bug = laggards.find(({ response }) => MODULE_ERROR.test(response));
    if (excuse !== undefined) doubts.addBlindSpot(`${what}, but ${excuse}`);
    else if (isClockToBlame) doubts.addClockExcuse(what);
    else if (bug !== undefined) doubts.addUndecided(`caughtUp has a bug: ${bug.response}`);
    else {
      state.isStuck = true;
      for (const { node, response } of laggards) {
        const lines = bound.lines.of([node]);
        const value: StuckChange = { step: CATCH_UP, response: printable(response), waited, lines };
        state.report({ f: STUCK_CHANGE, node, value });
      }
    }
  }

  let idleLag: Lag | undefined;
  return {
    before: {
      async afterFinale() {
        if (!hasEnded()) idleLag = await awaitLaggards(true);
      },
    },
    after: {
      async afterFinale() {
        if (hasEnded()) return;
        // An excuse matters only if the node is still behind.
        const lag =
          idleLag !== undefined && idleLag.excuse === undefined ? idleLag : await awaitLaggards(false);
        if (lag === undefined) await bound.restarts.finish();
        // The updates of the recovery check may show that a laggard has diverged.
        await integrity.retry();
        if (lag !== undefined && !integrity.hasFailed()) report(lag);
      },
    },
  };
}
