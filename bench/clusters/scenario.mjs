// Building blocks for the directed runs, which show that a mutant can fail.
import { episodic, PACE } from 'momus/nemeses';

export const wait = (ms) => ({ wait: ms * 1e6 });
export const kill = (node) => ({ kind: 'process/kill', node });
export const start = (node) => ({ kind: 'process/start', node });
export const pause = (node) => ({ kind: 'process/pause', node });
export const resume = (node) => ({ kind: 'process/resume', node });
export const powerOff = (node) => ({ kind: 'disk/lose-unsynced', node, fate: 'lost' });
export const slowDisk = (node, ms) => ({ kind: 'disk/slow', node, fsync: ms * 1e6 });
export const transfer = (node) => ({ kind: 'maintenance/run', node, operation: 'transfer' });
export const HEAL = { kind: 'network/heal' };

export function cut(left, right, mode = 'drop') {
  const grudge = Object.fromEntries([
    ...left.map((node) => [node, right]),
    ...right.map((node) => [node, left]),
  ]);
  return { kind: 'network/cut', grudge, mode };
}

export function delay(senders, receivers, ms) {
  const links = senders.flatMap((from) => receivers.filter((to) => to !== from).map((to) => [from, to]));
  return { kind: 'network/shape', links, policy: { latency: { base: ms * 1e6, tail: 0 } } };
}

/** Waits until the condition holds, for at most six seconds. */
export function* until(condition) {
  for (let waited = 0; waited < 6_000 && !condition(); waited += 5) yield wait(5);
}

/** Waits until one of the candidates leads, and returns them with the leader first. */
export function* leaderFirst({ nodes, primaries }, candidates = nodes) {
  const leads = (node) => primaries().includes(node);
  yield* until(() => candidates.some(leads));
  return candidates.toSorted((a, b) => leads(b) - leads(a));
}

/** A nemesis that repeats the scenario in its parameter `name`. A scenario is a generator function of the nemesis's options. */
export function scenarios(byName) {
  const names = Object.keys(byName);
  return episodic({
    name: 'scenario',
    about: 'injects the faults that expose one mutant',
    parameters: { ...PACE, name: { type: 'choice', of: names, default: names[0], about: 'the scenario' } },
    permits: () => ({ network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' }),
    uses: () => [
      'network/cut',
      'network/heal',
      'network/shape',
      'network/unshape',
      'process/kill',
      'process/start',
      'process/pause',
      'process/resume',
      'disk/slow',
      'disk/lose-unsynced',
      'clock/step',
      'clock/drift',
      'clock/reset',
    ],
    episodes: (options, { name }) => ({ episode: () => byName[name](options) }),
  });
}
