// @module-tag slow
import { expect, test } from 'vitest';
import { testFlags } from '../../src/cli/commands/maelstrom.ts';

const FLAGS = {
  ...{ workload: 'echo', bin: './echo', latency: '0', latencyDist: 'constant', concurrency: '1n' },
  ...{ consistencyModels: 'strict-serializable', rate: '5', store: '', timeLimit: '10', topology: 'grid' },
};
const nemeses = (nemesis: string[]) => testFlags([], { ...FLAGS, nemesis, nemesisInterval: '10' }).nemesis;

test('the interval of a Maelstrom test holds for each nemesis that names none', () => {
  const paced = ['partition:interval=10s,duration=10s', 'kill:interval=10s,duration=10s'];
  expect(nemeses(['partition,kill'])).toEqual(paced);
  expect(nemeses(['partition', 'kill'])).toEqual(paced);
  expect(nemeses(['kill:interval=2s'])).toEqual(['kill:interval=2s,duration=10s']);
  expect(nemeses(['none'])).toEqual(['none']);
});
