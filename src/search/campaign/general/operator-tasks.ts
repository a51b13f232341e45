// The tasks of an operator: maintenance, membership changes, upgrades, wipes and the module's procedures.

import { proceduresOf } from '../../../core/spec/resolve-procedures.ts';
import { WIPE } from '../../../core/world/maintenance-rules.ts';
import { minMembersOf } from '../../../core/world/member-rules.ts';
import type { Procedure } from '../../../core/world/process-deployment.ts';
import {
  type FaultSetting,
  failovers,
  inTurn,
  milliseconds,
  type NemesisDraw,
  permitted,
  time,
  withinModel,
} from './fault-setting.ts';
import { ingredient } from './ingredients.ts';
import { isCluster, isCompare, largestGroupOf, topologyAt } from './subject.ts';

/** Some or most of the maintenance operations, each with a nemesis and a pace of its own, so that they overlap. */
export const maintenance: NemesisDraw = (run) => {
  const names = run.random.shuffle(operationsIn(run));
  const limit = run.random.pick([1, 4, 16]);
  return names
    .filter((_, i) => i === 0 || run.isBroad || run.random.chance(limit / (limit + names.length)))
    .flatMap((operations) =>
      permitted('maintenance', run, {
        kinds: ['operation'],
        operations,
        interval: time(run, 'brief', 'recovery'),
      }),
    );
};

/** A maintenance operation fails with a disk error, and is retried. */
export const retries: NemesisDraw = (run) => {
  const operations = operationsIn(run).join('+');
  const pace = { duration: time(run, 'recovery', 'long'), interval: time(run, 'brief', 'pause') };
  return operations === '' ? [] : permitted('maintenance', run, { kinds: ['retry'], operations, ...pace });
};

/** The maintenance operations that a run may use. */
function operationsIn({ test: { operations = [] }, deployment, nodes, avoided }: FaultSetting): string[] {
  return operations
    .filter((name) => !avoided.has(ingredient('operation', name)))
    .filter((name) => nodes > 1 || !deployment.maintenance?.[name]?.needsPeers);
}

/** Routine membership changes, changes with partitions at their steps, or a removal that nobody repeats. Yields no nemesis if the cluster cannot spare a node. */
export function memberChanges(style: 'routine' | 'splits' | 'quorums' | 'abandon'): NemesisDraw {
  return (run) => {
    const { random, deployment, model, isBroad } = run;
    if (run.test.memberRules === undefined || isCompare(run)) return [];
    const changes = deployment.members!;
    const nodes = largestGroupOf(deployment, run.nodes, (group) => group.mayChangeMembers);
    const spare = nodes - minMembersOf(changes, nodes);
    if (spare < 1 || (style === 'abandon' && changes.keepsRunning === false)) return [];
    const routine = ['replace', ...(nodes >= 3 ? ['rolling'] : []), ...(spare >= 2 ? ['shrink'] : [])];
    const partitions = style !== 'routine' && nodes >= 3 && model.network !== 'reliable';
    const aimed = style === 'splits' ? ['split', 'isolated-leader'] : [style];
    return permitted('membership', run, {
      // A run has only a few episodes, so it usually concentrates on two kinds.
      kinds: partitions ? aimed : random.shuffle(routine).slice(0, isBroad ? undefined : 2),
      removed: changes.keepsRunning === false ? 'stopped' : random.pick(['running', 'stopped+running']),
      overlap: changes.overlapping === true && (style === 'quorums' || random.chance(2 / 3)),
      interval: partitions ? failovers(run, 1 / 2, 1) : failovers(run, 1, 2),
      // The majority needs time to elect a leader, and then to serve clients.
      duration: failovers(run, partitions ? 2 : 1, 3),
    });
  };
}

/** An upgrade covers all roles, so it is not aimed. Its pauses take a third of the run, which leaves time for the restarts. */
function upgrade(kind: string): NemesisDraw {
  return (run) => {
    const { nodes, timeLimit, deployment } = run;
    const { permitsRollback, needsCleanStop } = deployment.upgrade ?? {};
    if ((kind === 'rollback' && !permitsRollback) || (kind === 'crash-upgrade' && needsCleanStop)) return [];
    if ((kind === 'rollback' || kind === 'mixed-versions') && !isCluster(nodes)) return [];
    const steps = kind === 'full-stop-upgrade' ? 1 : nodes;
    return withinModel('maintenance', run, {
      kinds: [kind],
      interval: milliseconds(timeLimit / 3 / steps),
      duration: failovers(run, 1 / 8, 1 / 2),
    });
  };
}

/** The names of the procedures that the run permits, including the wipe. */
function proceduresIn({ test, deployment, nodes }: FaultSetting): string[] {
  const topology = topologyAt(deployment, nodes);
  const all = Object.entries(proceduresOf({ ...test, deployment, topology }));
  return all.flatMap(([name, targets]) => (typeof targets === 'string' ? [] : name));
}

/** The duration is in failover times. */
function wipe(kind: string, least: number, most: number): NemesisDraw {
  return (run) =>
    proceduresIn(run).includes(WIPE)
      ? withinModel('maintenance', run, {
          kinds: [kind],
          interval: failovers(run, 1, 3),
          duration: failovers(run, least, most),
        })
      : [];
}

export const wipes: NemesisDraw = inTurn(wipe('wipe-in-quorum', 3, 6), wipe('wipe', 1 / 2, 1));

/** Each run takes one of the module's procedures. */
function declared(isWanted: (procedure: Procedure) => boolean | undefined): NemesisDraw {
  return (run) => {
    const { deployment, timeLimit, random } = run;
    const draws = proceduresIn(run).flatMap((name): NemesisDraw[] => {
      const procedure = deployment.procedures?.[name];
      if (procedure === undefined || !isWanted(procedure)) return [];
      // A restore is prepared only once, and needs writes both before and after that.
      const interval = procedure.losesWrites
        ? milliseconds(timeLimit / random.between(3, 5))
        : failovers(run, 1, 4);
      const parameters = {
        kinds: ['procedure'],
        procedures: name,
        interval,
        duration: failovers(run, 1),
      };
      return [() => withinModel('maintenance', run, parameters)];
    });
    return inTurn(...draws)(run);
  };
}

export const procedures: NemesisDraw = declared(
  ({ losesWrites, changesVersion }) => !losesWrites && !changesVersion,
);
export const restores: NemesisDraw = declared(
  ({ losesWrites, changesVersion }) => losesWrites && !changesVersion,
);

/** This draw is one turn of `upgrades`, so the turn cannot choose its procedure too. */
const declaredUpgrades: NemesisDraw = (run) =>
  declared(({ changesVersion }) => changesVersion)({
    ...run,
    turn: run.random.fork('turn').uint32(),
  });

/** An empty node receives its state from another version. */
const wipesWhileMixed: NemesisDraw = (run) => {
  const parts = [wipe('wipe', 1 / 2, 1)(run), upgrade('mixed-versions')(run)];
  return parts.every(({ length }) => length > 0) ? parts.flat() : [];
};

export const upgrades: NemesisDraw = inTurn(
  declaredUpgrades,
  ...['upgrade', 'crash-upgrade', 'mixed-versions', 'full-stop-upgrade', 'rollback'].map(upgrade),
  wipesWhileMixed,
);
