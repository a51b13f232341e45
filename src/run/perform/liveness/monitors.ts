import type { SystemTest } from '../../../core/spec/resolve.ts';
import type { Variation } from '../../../core/spec/variation.ts';
import { isSimulated, type World } from '../../../core/world/world.ts';
import type { Integrity } from '../integrity.ts';
import type { Monitor } from '../monitor.ts';
import { catchUpWatch } from './catch-up-watch.ts';
import { Doubts } from './doubts.ts';
import type { Liveness } from './liveness.ts';
import { MemberWatch } from './member-watch.ts';
import { ProcedureWatch } from './procedure-watch.ts';
import { RecoveryBound } from './recovery-bound.ts';
import { RecoveryCheck } from './recovery-check.ts';
import { omittingFaults } from './repetitions.ts';
import { RunState } from './run-state.ts';
import { ShutdownWatch } from './shutdown-watch.ts';
import { StuckWatch } from './stuck-watch.ts';
import { unusedShards } from './unused-shards.ts';
import { WindDown, windsDown } from './wind-down.ts';

/** Creates the state of a run, and the monitors that decide whether its system is stuck. They must follow the state in the list. */
export function livenessOf(
  test: SystemTest,
  world: World,
  variation: Variation,
  integrity: Integrity,
): Liveness & { readonly monitors: readonly Monitor[] } {
  const state = new RunState(test, world, variation);
  const bound = new RecoveryBound(state);
  const liveness = { state, bound, doubts: new Doubts(state, bound) };
  const health = isSimulated(world.kind) || test.mustRecover ? world.health : undefined;
  const stuckWatch = health && new StuckWatch(liveness, health);
  const catchUp =
    health?.laggards && !variation.isControl ? catchUpWatch(liveness, health.laggards, integrity) : undefined;
  const monitors = [
    bound,
    health && new MemberWatch(liveness, health),
    stuckWatch,
    catchUp?.before,
    test.mustRecover && !variation.isControl ? new RecoveryCheck(liveness) : undefined,
    catchUp?.after,
    health && new ShutdownWatch(liveness, health, stuckWatch),
    health && ProcedureWatch.isNeeded(test) ? new ProcedureWatch(liveness, health) : undefined,
    health && isSimulated(world.kind) ? unusedShards(liveness) : undefined,
    windsDown(test) ? new WindDown(state) : undefined,
    variation.without && omittingFaults(variation.without),
    liveness.doubts,
  ];
  return { ...liveness, monitors: monitors.filter((monitor) => monitor !== undefined) };
}
