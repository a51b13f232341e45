import { isCluster } from './cluster.ts';
import { failovers, inTurn, milliseconds, type NemesisDraw, withinModel } from './fault-setting.ts';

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
