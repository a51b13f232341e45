import {
  cut,
  delay,
  HEAL,
  kill,
  leaderFirst,
  scenarios,
  slowDisk,
  start,
  transfer,
  wait,
} from '../scenario.mjs';

const leave = (node, options) => ({ kind: 'members/leave', node, ...options });
const join = (node) => ({ kind: 'members/join', node });
const stepClock = (node, seconds) => ({ kind: 'clock/step', node, by: seconds * 1e9 });

export const nemesis = scenarios({
  *secede(cluster) {
    const [a, ...peers] = yield* leaderFirst(cluster);
    yield cut([a], peers);
    yield* peers.map((node) => leave(node, { via: a, overlaps: true, keepsRunning: true }));
    yield* [wait(3_000), ...peers.map(join), HEAL, wait(10_000)];
  },
  *replace(cluster) {
    const [a, ...peers] = yield* leaderFirst(cluster);
    for (const node of peers) yield* [leave(node), wait(300), join(node), wait(1_000)];
    yield* [cut([a], peers), wait(2_000), HEAL, wait(10_000)];
  },
  *stranded(cluster) {
    const [a, b, c] = yield* leaderFirst(cluster);
    yield* [leave(c), wait(300), cut([c], [a, b]), join(c), wait(4_000), HEAL, wait(10_000)];
  },
  *restore({ nodes }) {
    yield* [
      ...nodes.map((node) => slowDisk(node, 20)),
      wait(1_500),
      ...nodes.map(kill),
      ...nodes.map(start),
      wait(1_500),
    ];
  },
  *rewind(cluster) {
    const [a, ...peers] = yield* leaderFirst(cluster);
    yield* [stepClock(a, -10), cut([a], peers), wait(2_500), HEAL];
  },
  *handover(cluster) {
    const [a, ...peers] = yield* leaderFirst(cluster);
    yield* [transfer(a), delay(peers, [a], 200), wait(700), { kind: 'network/unshape' }];
  },
  *depose(cluster) {
    const [a, ...peers] = yield* leaderFirst(cluster);
    yield* [cut([a], peers), wait(1_500), HEAL, wait(1_500)];
  },
  *minority(cluster) {
    const nodes = yield* leaderFirst(cluster);
    yield* [cut(nodes.slice(0, 3), nodes.slice(3)), wait(4_000), HEAL, wait(3_000)];
  },
  *lag(cluster) {
    const [, b, c] = yield* leaderFirst(cluster);
    yield* [kill(c), wait(2_000), start(c), wait(1_000), kill(b), wait(2_000), start(b)];
  },
  *absent({ nodes: [a] }) {
    yield* [wait(1_000), kill(a), wait(10_000)];
  },
  *reboot({ nodes: [a, ...peers] }) {
    yield* [
      cut([a], peers),
      stepClock(a, 30),
      wait(1_500),
      kill(a),
      stepClock(a, -30),
      start(a),
      wait(10_000),
    ];
  },
  *undelivered({ nodes: [a, ...peers] }) {
    yield* [delay(peers, [a], 300), wait(1_000), kill(a), wait(200), start(a)];
  },
});
