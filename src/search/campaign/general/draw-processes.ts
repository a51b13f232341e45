// The faults of single processes, in a system with roles.
import { CHILD } from '../../../../nemeses/shared/one-process.ts';
import { sampleProcesses } from '../../../core/world/sample-processes.ts';
import { type NodeGroup, nodesIn } from '../../../core/world/topology.ts';
import { permitsSingleKills } from '../../../run/perform/fault-kinds.ts';
import { isPacedFor } from './aim-at-roles.ts';
import type { Subject } from './cluster.ts';
import {
  type FaultSetting,
  failovers,
  inTurn,
  intervalIn,
  type NemesisDraw,
  withinModel,
} from './fault-setting.ts';

type Strike = 'kill' | 'pause';

/** Successive runs kill or pause each process of each group in turn. */
export const singleProcesses: NemesisDraw = strikes(['kill', 'pause'], (setting) =>
  failovers(setting, 3 / 4, 2),
);

/** Replaces half of the faults of whole nodes with faults of one process, if the system has such targets. */
export function orOneProcess(name: Strike, wholeNodes: NemesisDraw): NemesisDraw {
  return (setting) => {
    const single = strikes([name], intervalIn)(setting);
    return single.length > 0 && !setting.isBroad && setting.random.chance(1 / 2)
      ? single
      : wholeNodes(setting);
  };
}

function strikes(names: readonly Strike[], interval: (setting: FaultSetting) => string): NemesisDraw {
  return (setting) => {
    const { cell } = setting;
    const strike =
      (name: Strike, hosts: string, process: string): NemesisDraw =>
      () =>
        withinModel(name, setting, {
          process,
          targets: ['leader', 'one', 'all'],
          duration: failovers(setting, 1, 2.5),
          interval: interval(setting),
        }).map(({ parameters }) => ({ name, parameters: { ...parameters, hosts } }));
    const permitted = names.filter((name) => name === 'pause' || permitsSingleKills(cell));
    const draws = cell.topology
      .filter((group) => group.role !== undefined && isPacedFor(group, setting))
      .flatMap((group) =>
        targetsIn(group, setting).flatMap((process) =>
          permitted.map((name) => strike(name, group.name, process)),
        ),
      );
    return inTurn(...draws)(setting);
  };
}

/** The values of the parameter `process` that suit a group. Healing restarts a declared process, but only its parent can replace a child. */
function targetsIn({ nodes, isDependency }: NodeGroup, { cell, deployment }: Subject): string[] {
  const targets = nodes.flatMap((node) => {
    const processes = sampleProcesses(deployment, node, nodesIn(cell.topology));
    return processes.flatMap(({ name, supervises }) => [
      ...(processes.length > 1 ? [name] : []),
      ...(supervises && !isDependency ? [name + CHILD] : []),
    ]);
  });
  return [...new Set(targets)];
}
