// Copied into projects with other versions of vitest, as `register.test.ts`.
import { simulation } from 'momus/vitest';
import { expect, test } from 'vitest';

simulation.test.each([1])('abd is linearizable under partitions', {
  system: 'abd',
  nemeses: ['partition:kinds=halves,interval=1s,duration=1s'],
  timeLimit: '5s',
});

test('a matcher explains a stale read', async () => {
  const { history } = await simulation.run(
    { system: 'raft', bugs: ['stale-leader-read'], timeLimit: '8s' },
    6,
  );
  expect(() => expect(history).toBeLinearizable()).toThrow('stale-read');
});
