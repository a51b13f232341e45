import { expect, test } from 'vitest';
import { LeaderTracker } from '../../../src/worlds/node/servers/leader-tracker.ts';
import { ToyLan } from '../sim/sockets/toy-lan.ts';

function cluster() {
  const clock = new ToyLan();
  const state = { leader: 'n1', seen: [] as readonly string[], polls: 0 };
  const tracker = new LeaderTracker({
    clock,
    nodes: ['n1', 'n2', 'n3'],
    leads: async (node) => ++state.polls > 0 && node === state.leader,
    onChange: (leaders) => void (state.seen = leaders),
  });
  const pass = async (steps: number, ms: number, each = () => {}) => {
    for (let i = 0; i < steps; i++) {
      each();
      clock.pass(ms * 1e6);
      await Promise.resolve();
    }
  };
  return { state, tracker, pass };
}

test("a new leader is noticed at its first message, and the old leader's resignation soon after", async () => {
  const { state, tracker, pass } = cluster();
  await pass(600, 100);
  state.leader = 'n2';
  tracker.noteMessage('n2', 'n3');
  await pass(2, 1);
  expect(state.seen).toContain('n2');
  await pass(10, 100);
  expect(state.seen).toEqual(['n2']);
});

test('quiet minutes cost few polls, even if followers talk to each other', async () => {
  const { state, tracker, pass } = cluster();
  await pass(3_000, 100, () => tracker.noteMessage('n2', 'n3'));
  expect(state.seen).toEqual(['n1']);
  expect(state.polls).toBeLessThan(200);
});
