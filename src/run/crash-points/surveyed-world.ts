import { Survey } from '../../core/crash-points/survey.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import type { CrashReport } from '../../core/world/crash-points.ts';
import type { World } from '../../core/world/world.ts';

/** The world of a spec test that lists the crash points of all nodes while the workload runs; the same world if the spec is no survey. */
export function surveyedWorld(
  world: World,
  { crash, timeLimit }: TestSpec,
): { readonly world: World; report(): CrashReport } {
  if (!crash?.survey || world.crashSites === undefined)
    return { world, report: () => ({ points: [], isCut: false }) };
  const survey: Survey = new Survey(world.crashSites((step) => survey.addTimed(step)));
  const start = async () => {
    await world.start();
    survey.openWindow(world.nodes, world.now(), timeLimit);
  };
  return { world: { ...world, start }, report: () => survey.report };
}
