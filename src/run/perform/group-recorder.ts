import { GROUPS, type RecordedGroup } from '../../../histories/group-events.ts';
import { hasRoles, type Topology } from '../../core/world/topology.ts';
import type { Observation } from '../../core/world/world.ts';
import type { Monitor } from './monitor.ts';

/** Adds the groups of a system with roles to the history, because checkers see nothing else. */
export function groupRecorder(topology: Topology, report: (observation: Observation) => void): Monitor {
  if (!hasRoles(topology)) return {};
  const value = topology.map(
    ({ name, nodes, hasClients, storesData }): RecordedGroup => ({ name, nodes, hasClients, storesData }),
  );
  return {
    aroundHealing(heal) {
      report({ f: GROUPS, value });
      return heal();
    },
  };
}
