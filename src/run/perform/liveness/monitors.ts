import type { SystemTest } from '../../../core/spec/resolve.ts';
import type { Variation } from '../../../core/spec/variation.ts';
import { semanticsOf } from '../../../core/world/semantics.ts';
import { isSimulated, type World } from '../../../core/world/world.ts';
import type { Monitor } from '../monitor.ts';
import { catchUpWatch } from './catch-up-watch.ts';
import { Doubts } from './doubts.ts';
import { rulesFor } from './legacy-rules.ts';
import type { Liveness } from './liveness.ts';
import { ProcedureWatch } from './procedure-watch.ts';
import { RecoveryCheck } from './recovery-check.ts';
import { omittingFaults } from './repetitions.ts';
import { RunState } from './run-state.ts';
import { ShutdownWatch } from './shutdown-watch.ts';
import { WindDown, windsDown } from './wind-down.ts';

/** Creates the state of a run, and the monitors that decide whether its system is stuck. They must follow the state in the list. */
export function livenessOf(
  test: SystemTest,
  world: World,
  variation: Variation,
  onCaughtUp: () => Promise<void>,
): Liveness & { readonly monitors: readonly Monitor[] } {
  const semantics = semanticsOf(test.spec);
  const rules = rulesFor(semantics);
  const state = new RunState(test, world, variation, new rules.OutageExcuses());
  const bound = new rules.RecoveryBound(state);
  const liveness = { state, bound, doubts: new Doubts(state, bound) };
  const health = isSimulated(world.kind) || test.mustRecover ? world.health : undefined;
  const stuckWatch = health && !semantics.missesHangs ? new rules.StuckWatch(liveness, health) : undefined;
  const monitors = [
    bound,
    health && rules.MemberWatch && new rules.MemberWatch(liveness, health),
    stuckWatch,
    test.mustRecover && !variation.isControl ? new RecoveryCheck(liveness) : undefined,
    health?.laggards && !semantics.skipsCatchUp && !variation.isControl
      ? catchUpWatch(liveness, health.laggards, onCaughtUp)
      : undefined,
    health && new ShutdownWatch(liveness, health, stuckWatch),
    health && ProcedureWatch.isNeeded(test) ? new ProcedureWatch(liveness, health) : undefined,
    windsDown(test) ? new WindDown(state) : undefined,
    variation.without && omittingFaults(variation.without),
    liveness.doubts,
  ];
  return { ...liveness, monitors: monitors.filter((monitor) => monitor !== undefined) };
}
