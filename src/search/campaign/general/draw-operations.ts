import { nodeNames } from '../../../core/spec/resolve.ts';
import { proceduresOf } from '../../../core/spec/resolve-procedures.ts';
import { WIPE } from '../../../core/world/maintenance-rules.ts';
import type { Procedure } from '../../../core/world/process-deployment.ts';
import { singleGroup, topologyOf } from '../../../core/world/topology.ts';
import { isCluster } from './cluster.ts';
import {
  type FaultSetting,
  failovers,
  inTurn,
  milliseconds,
  type NemesisDraw,
  withinModel,
} from './fault-setting.ts';

/** An upgrade covers all roles, so it is not aimed. Its pauses take a third of the run, which leaves time for the restarts. */
function upgrade(kind: string): NemesisDraw {
  return (setting) => {
    const { nodes, timeLimit, deployment } = setting;
    const { permitsRollback, needsCleanStop } = deployment.upgrade ?? {};
    if ((kind === 'rollback' && !permitsRollback) || (kind === 'crash-upgrade' && needsCleanStop)) return [];
    if ((kind === 'rollback' || kind === 'mixed-versions') && !isCluster(nodes)) return [];
    const steps = kind === 'full-stop-upgrade' ? 1 : nodes;
    return withinModel('maintenance', setting, {
      kinds: [kind],
      interval: milliseconds(timeLimit / 3 / steps),
      duration: failovers(setting, 1 / 8, 1 / 2),
    });
  };
}

/** The names of the procedures that the run permits, including the wipe. */
function proceduresIn({ cell, deployment, nodes }: FaultSetting): string[] {
  const topology = deployment.roles ? topologyOf(deployment.roles, nodes) : singleGroup(nodeNames(nodes));
  const all = Object.entries(proceduresOf({ ...cell, deployment, topology }));
  return all.flatMap(([name, targets]) => (typeof targets === 'string' ? [] : name));
}

/** The duration is in failover times. */
function wipe(kind: string, least: number, most: number): NemesisDraw {
  return (setting) =>
    proceduresIn(setting).includes(WIPE)
      ? withinModel('maintenance', setting, {
          kinds: [kind],
          interval: failovers(setting, 1, 3),
          duration: failovers(setting, least, most),
        })
      : [];
}

export const wipes: NemesisDraw = inTurn(wipe('wipe-in-quorum', 3, 6), wipe('wipe', 1 / 2, 1));

/** Each run takes one of the module's procedures. */
function declared(isWanted: (procedure: Procedure) => boolean | undefined): NemesisDraw {
  return (setting) => {
    const { deployment, timeLimit, random } = setting;
    const draws = proceduresIn(setting).flatMap((name): NemesisDraw[] => {
      const procedure = deployment.procedures?.[name];
      if (procedure === undefined || !isWanted(procedure)) return [];
      // A restore is prepared only once, and needs writes both before and after that.
      const interval = procedure.losesWrites
        ? milliseconds(timeLimit / random.between(3, 5))
        : failovers(setting, 1, 4);
      const parameters = {
        kinds: ['procedure'],
        procedures: name,
        interval,
        duration: failovers(setting, 1),
      };
      return [() => withinModel('maintenance', setting, parameters)];
    });
    return inTurn(...draws)(setting);
  };
}

export const procedures: NemesisDraw = declared(
  ({ losesWrites, changesVersion }) => !losesWrites && !changesVersion,
);
export const restores: NemesisDraw = declared(
  ({ losesWrites, changesVersion }) => losesWrites && !changesVersion,
);

/** This draw is one turn of `upgrades`, so the turn cannot choose its procedure too. */
const declaredUpgrades: NemesisDraw = (setting) =>
  declared(({ changesVersion }) => changesVersion)({
    ...setting,
    turn: setting.random.fork('turn').uint32(),
  });

/** An empty node receives its state from another version. */
const wipesWhileMixed: NemesisDraw = (setting) => {
  const parts = [wipe('wipe', 1 / 2, 1)(setting), upgrade('mixed-versions')(setting)];
  return parts.every(({ length }) => length > 0) ? parts.flat() : [];
};

export const upgrades: NemesisDraw = inTurn(
  declaredUpgrades,
  ...['upgrade', 'crash-upgrade', 'mixed-versions', 'full-stop-upgrade', 'rollback'].map(upgrade),
  wipesWhileMixed,
);
