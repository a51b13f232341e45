// The directed runs of the mutants that need an exact sequence of faults.
import { cut, HEAL, kill, leaderFirst, scenarios, start, wait } from '../scenario.mjs';

const upgrade = (node) => ({ kind: 'maintenance/upgrade', node, version: 'current' });

/** Upgrades all nodes but the first, and returns while that node is down and an upgraded node leads. */
function* upgradedLeader(options) {
  const [old, ...others] = options.nodes;
  yield* others.map(upgrade);
  yield wait(1_000);
  yield kill(old);
  yield wait(2_000);
  const [leader] = yield* leaderFirst(options, others);
  return { old, leader };
}

export const nemesis = scenarios({
  *'restart-leader'(options) {
    const { old, leader } = yield* upgradedLeader(options);
    yield start(old);
    yield wait(1_000);
    yield { kind: 'maintenance/restart', node: leader };
    yield wait(60_000);
  },
  *rollback(options) {
    const [, node] = yield* leaderFirst(options);
    yield upgrade(node);
    yield wait(2_000);
    yield { kind: 'maintenance/run', node, operation: 'compact' };
    yield wait(500);
    yield { ...upgrade(node), version: 'previous' };
    yield wait(60_000);
  },
  *'old-node-lags'(options) {
    const { old } = yield* upgradedLeader(options);
    yield start(old);
    yield wait(60_000);
  },
  *'second-restart'({ nodes }) {
    yield* nodes.map(upgrade);
    yield wait(3_500);
    yield* nodes.map(kill);
    yield* nodes.map(start);
    yield wait(60_000);
  },
  *'restore-in-partition'(options) {
    const [leader, node, isolated] = yield* leaderFirst(options);
    yield cut([isolated], [leader, node]);
    yield { kind: 'maintenance/procedure', node, operation: 'restore-node' };
    yield wait(4_000);
    yield HEAL;
    yield wait(60_000);
  },
});
