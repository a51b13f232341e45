import {
  cut,
  delay,
  HEAL,
  kill,
  leaderFirst,
  pause,
  resume,
  scenarios,
  start,
  transfer,
  wait,
} from '../scenario.mjs';

const UNSHAPE = { kind: 'network/unshape' };
/** Outlasts the run, so that the scenario does not repeat. */
const END = wait(20_000);
const restart = (node) => ({ kind: 'maintenance/restart', node });
const compact = (node) => ({ kind: 'maintenance/run', node, operation: 'compact' });
const failDisk = (node) => ({ kind: 'disk/eio', node, probability: 1 });
const healDisk = (node) => ({ kind: 'disk/heal', node });
const leave = (node, via) => ({ kind: 'members/leave', node, via, keepsRunning: true });

export const nemesis = scenarios({
  *unstored(cluster) {
    const [a, ...peers] = yield* leaderFirst(cluster);
    yield* [...peers.map(failDisk), wait(700), kill(a), ...peers.map(healDisk), wait(2_500), start(a), END];
  },
  *purge({ nodes: [a, ...peers] }) {
    yield* [wait(1_500), cut([a], peers), wait(4_000), ...[a, ...peers].map(compact), END];
  },
  *backlog(cluster) {
    const [, , c] = yield* leaderFirst(cluster);
    yield* [kill(c), wait(4_500), start(c), END];
  },
  *unclean({ nodes: [a] }) {
    yield* [wait(300), restart(a), wait(2_000), kill(a), start(a), END];
  },
  *founders(cluster) {
    const [a, b, c] = yield* leaderFirst(cluster);
    yield* [leave(c, a), wait(500), kill(b), start(b), wait(1_500), leave(b, a), END];
  },
  *unanswered(cluster) {
    const [a, ...peers] = yield* leaderFirst(cluster);
    yield* [delay(peers, [a], 1_000), wait(1_500), UNSHAPE, wait(1_000)];
  },
  *gap({ nodes: [a] }) {
    yield* [cut([a], ['clients']), wait(1_000), failDisk(a), wait(800), healDisk(a), wait(500)];
    yield* [kill(a), HEAL, start(a), END];
  },
  *trim(cluster) {
    const [a, b, c] = yield* leaderFirst(cluster);
    yield* [
      kill(c),
      delay([b], [a], 200),
      wait(1_000),
      { kind: 'network/cut', grudge: { [b]: [a] }, mode: 'drop' },
    ];
    yield* [wait(250), kill(a), HEAL, UNSHAPE, restart(b), wait(300), start(c), END];
  },
  *install(cluster) {
    const [a, b, c] = yield* leaderFirst(cluster);
    yield* [wait(1_500), kill(c), wait(2_000), start(c), wait(1_500)];
    yield* [pause(b), wait(300), transfer(a), wait(300), resume(b), END];
  },
  *ahead({ nodes: [a] }) {
    yield* [{ kind: 'clock/step', node: a, by: 30e9 }, END];
  },
});
