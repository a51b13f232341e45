import { Survey } from '../../core/crash-points/survey.ts';
import type { SystemTest } from '../../core/spec/resolve.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import type { World } from '../../core/world/world.ts';
import { FailoverMeter } from './failover-meter.ts';
import { FaultCounter } from './fault-counts.ts';
import type { Monitor } from './monitor.ts';

/** The monitors that only measure a run. */
export function metersOf(test: SystemTest, world: World): Monitor[] {
  const { spec, servers } = test;
  return [
    crashPoints(spec, world),
    spec.world === 'virtual' ? bootTime(world) : undefined,
    servers ? faultCounts(test, world) : undefined,
    FailoverMeter.of(spec, () => {
      // A probe pauses the nodes of one group.
      const group = test.topology.find(({ name }) => name === spec.nemeses[0]!.parameters.hosts);
      return world.primaries().filter((node) => group?.nodes.includes(node) ?? true);
    }),
  ].filter((monitor) => monitor !== undefined);
}

/** Lists the crash points of all nodes during the workload, if the spec is a survey. */
function crashPoints({ crash, timeLimit }: TestSpec, world: World): Monitor {
  if (!crash?.survey || world.crashSites === undefined)
    return { results: () => ({ crash: { points: [], isCut: false } }) };
  // The calls of servers to their peers are too many, and their state is on their own disks.
  const survey: Survey = new Survey(world.crashSites((step) => step.isCall || survey.addTimed(step), true));
  return {
    onReady: () => survey.openWindow(world.nodes, world.now(), timeLimit),
    results: () => ({ crash: survey.report }),
  };
}

function bootTime(world: World): Monitor {
  let readyAt: Nanos | undefined;
  return {
    onReady() {
      readyAt = world.now();
    },
    results: () => ({ readyAt }),
  };
}

function faultCounts(test: SystemTest, world: World): Monitor {
  const counter = new FaultCounter();
  return {
    onEvent() {
      const leaders = world.primaries();
      for (const { name, nodes } of test.topology)
        counter.noteLeaders(
          leaders.filter((node) => nodes.includes(node)),
          name,
        );
    },
    results: (history) => ({ counts: counter.countsOf(history, test, test.topology) }),
  };
}
