import { nodeNames } from '../../../core/spec/resolve.ts';
import { proceduresOf } from '../../../core/spec/resolve-procedures.ts';
import { WIPE } from '../../../core/world/maintenance-rules.ts';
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
    if (kind === 'rollback' && !deployment.permitsRollback) return [];
    if ((kind === 'rollback' || kind === 'mixed-versions') && !isCluster(nodes)) return [];
    const steps = kind === 'full-stop-upgrade' ? 1 : nodes;
    return withinModel('maintenance', setting, {
      kinds: [kind],
      interval: milliseconds(timeLimit / 3 / steps),
      duration: failovers(setting, 1 / 8, 1 / 2),
    });
  };
}

export const upgrades: NemesisDraw = inTurn(
  ...['upgrade', 'crash-upgrade', 'mixed-versions', 'full-stop-upgrade', 'rollback'].map(upgrade),
);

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

/** Each run takes one of the procedures that may lose writes, or one of those that may not. */
function declared(losesWrites: boolean): NemesisDraw {
  return (setting) => {
    const { deployment, timeLimit, random } = setting;
    // A restore is prepared only once, and needs writes both before and after that.
    const pace = losesWrites
      ? { interval: milliseconds(timeLimit / random.between(3, 5)) }
      : { interval: failovers(setting, 1, 4) };
    const parameters = { kinds: ['procedure'], ...pace, duration: failovers(setting, 1) };
    const draws = proceduresIn(setting)
      .filter((name) => name !== WIPE && Boolean(deployment.procedures![name]!.losesWrites) === losesWrites)
      .map(
        (name): NemesisDraw =>
          () =>
            withinModel('maintenance', setting, { ...parameters, procedures: name }),
      );
    return inTurn(...draws)(setting);
  };
}

export const procedures: NemesisDraw = declared(false);
export const restores: NemesisDraw = declared(true);
