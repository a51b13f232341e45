// The faults that only a system with roles has.
import { CHILD } from '../../../../nemeses/shared/one-process.ts';
import type { NemesisSpec } from '../../../core/spec/nemesis-text.ts';
import { sampleProcesses } from '../../../core/world/sample-processes.ts';
import { type NodeGroup, nodesIn, rolesIn } from '../../../core/world/topology.ts';
import { permitsSingleKills } from '../../../run/perform/fault-kinds.ts';
import { type FaultSetting, failovers, isPacedFor, withinModel } from './fault-setting.ts';

const paceOf = (run: FaultSetting) => ({
  duration: failovers(run, 1, 2.5),
  interval: failovers(run, 3 / 4, 2),
});

/** Separates a group, its leader or another of its nodes from one other group. */
export function cutsBetweenRoles(run: FaultSetting): NemesisSpec[] {
  const { test, random } = run;
  const tested = test.topology.filter((group) => !group.isDependency && isPacedFor(group, run));
  const pairs = tested.flatMap((a) => test.topology.flatMap((b) => (a === b ? [] : `${a.role}/${b.role}`)));
  if (pairs.length === 0) return [];
  const between = random.pick([...new Set(pairs)]);
  return withinModel('partition', run, {
    kinds: ['leader', 'one', 'halves', 'one-way'],
    mode: random.pick(['drop', 'reset']),
    ...paceOf(run),
  }).map(({ name, parameters }) => ({ name, parameters: { ...parameters, between } }));
}

/** A router may repeat a request that has taken effect. A partition rarely begins between a request and its response. */
export function responsesToRouters(run: FaultSetting): NemesisSpec[] {
  const { topology } = run.test;
  const routers = rolesIn(topology.filter(({ hasClients, storesData }) => hasClients && !storesData));
  const stores = rolesIn(topology.filter(({ storesData }) => storesData));
  const between = routers.flatMap((router) => stores.map((store) => `${store}/${router}`)).join('+');
  if (between === '' || run.random.chance(1 / 2)) return [];
  return withinModel('reconnect', run, { kind: 'lost-responses', interval: failovers(run, 1 / 8) }).map(
    ({ name, parameters }) => ({ name, parameters: { ...parameters, between } }),
  );
}

/** Kills or pauses one process of one group. */
export function singleProcesses(run: FaultSetting): NemesisSpec[] {
  const strikes = permitsSingleKills(run.test) ? ['kill', 'pause'] : ['pause'];
  const common = { targets: ['leader', 'one', 'all'], ...paceOf(run) };
  const all = run.test.topology
    .filter((group) => group.role !== undefined && isPacedFor(group, run))
    .flatMap((group) =>
      processesIn(group, run)
        .flatMap((process) => strikes.flatMap((name) => withinModel(name, run, { process, ...common })))
        .map(({ name, parameters }) => ({ name, parameters: { ...parameters, hosts: group.name } })),
    );
  return run.random.shuffle(all).slice(0, 1);
}

/** The values of the parameter `process` that suit a group. Healing restarts a declared process, but only its parent can replace a child. */
function processesIn({ nodes, isDependency }: NodeGroup, { test, deployment }: FaultSetting): string[] {
  const targets = nodes.flatMap((node) => {
    const processes = sampleProcesses(deployment, node, nodesIn(test.topology));
    return processes.flatMap(({ name, supervises }) => [
      ...(processes.length > 1 ? [name] : []),
      ...(supervises && !isDependency ? [name + CHILD] : []),
    ]);
  });
  return [...new Set(targets)];
}
