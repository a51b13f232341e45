import type { Verdict } from '../../../checkers/checker.ts';
import type { History } from '../../../histories/history.ts';
import { groupOf, type Topology } from '../../core/world/topology.ts';

/** The anomalies that one node causes, and whose first event names that node. */
const OF_ONE_NODE = ['crashed', 'deadlock', 'unresponsive', 'hung-shutdown'];

/** Marks the failures of a dependency. They still fail the run, because they excuse outages of the system under test. */
export function withDependenciesNamed(verdict: Verdict, history: History, topology: Topology): Verdict {
  const anomalies = verdict.anomalies.map((anomaly) => {
    const { kind, ops, subtype, message } = anomaly;
    const group =
      OF_ONE_NODE.includes(kind) && ops.length > 0 ? groupOf(topology, history.node(ops[0]!)) : undefined;
    if (!group?.isDependency) return anomaly;
    // A campaign names a crash by its error, and other anomalies by their subtype.
    const place = `in the dependency ${group.role}`;
    return {
      ...anomaly,
      ...(kind === 'crashed'
        ? { error: `${place}: ${anomaly.error}` }
        : { subtype: `${subtype ?? ''} ${place}`.trim() }),
      message: `The dependency ${group.role}, which is not under test, has failed: ${message}`,
    };
  });
  return { ...verdict, anomalies };
}
