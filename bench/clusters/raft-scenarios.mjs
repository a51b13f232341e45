// Directed runs for the Raft mutants. They assume three nodes and an election timeout of 500 ms.
import {
  cut,
  delay,
  HEAL,
  kill,
  leaderFirst,
  pause,
  powerOff,
  resume,
  scenarios,
  slowDisk,
  start,
  transfer,
  until,
  wait,
} from './scenario.mjs';

const UNSHAPE = { kind: 'network/unshape' };
/** Keeps a node from starting an election. */
const slowClock = (node) => ({ kind: 'clock/drift', node, ppm: -800_000 });
const resetClock = (node) => ({ kind: 'clock/reset', node });

/** Transfers the leadership to a node, so that clients read its state. */
function* promote(cluster, node) {
  const [leader, ...followers] = yield* leaderFirst(cluster);
  const rival = followers.find((other) => other !== node);
  if (leader !== node) yield* [pause(rival), wait(300), transfer(leader), wait(300), resume(rival)];
  yield wait(1_000);
}

export const nemesis = scenarios({
  /** A follower misses entries, and has the first chance to succeed the leader. */
  *laggard(cluster) {
    const [a, b, c] = yield* leaderFirst(cluster);
    yield* [kill(b), wait(500), kill(a), kill(c), start(b), wait(450), start(c), wait(1_500), start(a)];
  },
  /** A deposed leader returns with uncommitted entries, and leads again. */
  *conflict(cluster) {
    const [a, b, c] = yield* leaderFirst(cluster);
    yield* [cut([a], [b, c], 'reset'), wait(230), kill(a), HEAL];
    const [leader] = yield* leaderFirst(cluster, [b, c]);
    yield* [wait(500), delay([b, c], [a], 30), start(a), transfer(leader), wait(1_000), UNSHAPE];
    yield* promote(cluster, a);
  },
  /** A leader is stuck in a sync while its successor accepts writes. */
  *stuck(cluster) {
    const [a, b, c] = yield* leaderFirst(cluster);
    yield* [slowDisk(a, 3_000), wait(200), slowDisk(a, 1), cut([a], [b, c]), wait(3_000), HEAL];
  },
  /** A leader's entries arrive after the next leader has committed other entries. */
  *late(cluster) {
    const [a, ...followers] = yield* leaderFirst(cluster);
    yield* [delay([a], followers, 2_500), wait(2_400)];
    const [b] = yield* leaderFirst(cluster, followers);
    yield* [kill(b), wait(400), UNSHAPE, wait(2_500), start(b)];
  },
  /** All nodes lose power while the followers sync, and the leader returns last. */
  *power(cluster) {
    const [a, b, c] = yield* leaderFirst(cluster);
    yield* [
      slowDisk(b, 50),
      slowDisk(c, 50),
      wait(500),
      ...[a, b, c].map(powerOff),
      start(b),
      start(c),
      wait(2_500),
      start(a),
    ];
  },
  /** A deposed leader with a long log campaigns just after its successor's first commit. */
  *longer(cluster) {
    const [a, b, c] = yield* leaderFirst(cluster);
    yield* [cut([a], [b, c], 'reset'), wait(400)];
    const before = cluster.acknowledged();
    yield* until(() => cluster.acknowledged() > before);
    yield* [kill(b), kill(c), HEAL, slowClock(b), start(b), wait(2_500), resetClock(b), start(c)];
  },
  *figure8(cluster) {
    const [a, ...followers] = yield* leaderFirst(cluster);
    yield* [cut([a], followers, 'reset'), delay(cluster.nodes, cluster.nodes, 60), wait(300), kill(a), HEAL];
    const [b, c] = yield* leaderFirst(cluster, followers);
    yield* [kill(c), wait(50), kill(b), wait(200), start(a), start(c)];
    yield* leaderFirst(cluster, [a]);
    yield* [wait(600), kill(a), UNSHAPE, start(b)];
    yield* leaderFirst(cluster, [b]);
    yield* [wait(500), start(a)];
    yield* promote(cluster, c);
  },
  /** A voter restarts before it receives an entry, and the old leader asks for its vote in the same term. */
  *revote(cluster) {
    const [a, b, c] = yield* leaderFirst(cluster);
    yield* [kill(c), kill(a), slowClock(c), start(c), delay([b], [c], 200)];
    yield* leaderFirst(cluster, [b]);
    yield* [
      kill(c),
      wait(300),
      kill(b),
      UNSHAPE,
      start(a),
      start(c),
      wait(1_500),
      resetClock(c),
      start(b),
      wait(1_200),
    ];
    yield* promote(cluster, b);
  },
  /** A new leader is slow to commit its first entry, and has not applied its log since it restarted. */
  *restart({ nodes }) {
    yield* [...nodes.map(kill), delay(nodes, nodes, 60), ...nodes.map(start), wait(2_500), UNSHAPE];
  },
  /** A follower reads an abandoned connection after it has acknowledged the same entries on a new connection. */
  *resend(cluster) {
    const [a, b, c] = yield* leaderFirst(cluster);
    yield* [slowDisk(c, 20_000), slowDisk(b, 30), pause(b), wait(6_000), resume(b)];
    const before = cluster.acknowledged();
    yield* until(() => cluster.acknowledged() > before + 3);
    yield* [
      kill(a),
      wait(150),
      kill(b),
      powerOff(c),
      slowDisk(c, 1),
      start(b),
      start(c),
      wait(2_500),
      start(a),
    ];
  },
});
