// @module-tag slow
import { expect, test } from 'vitest';
import { randomOf } from '../../../../src/core/world/random.ts';
import { maintenanceOf } from '../../../../src/systems/servers/rabbitmq/maintenance.ts';

test('each kind of queue has only the operations that apply to it', () => {
  expect(Object.keys(maintenanceOf('quorum'))).toEqual(['drain', 'transfer-leader']);
  expect(Object.keys(maintenanceOf('mirrored'))).toEqual(['drain', 'sync-queue']);
  expect(Object.keys(maintenanceOf('classic'))).toEqual(['drain']);
});

test('an operation fails unless the server responds with ok, since erl_call exits with 0 either way', async () => {
  const node = { id: 'n1', number: 1, address: '127.0.0.1', data: '', home: '' };
  const drain = (output: string) =>
    maintenanceOf('quorum').drain!.run(node, {
      reportCorruption() {},
      nodes: [node],
      random: randomOf(1),
      cluster: { run: async () => output },
      signal: new AbortController().signal,
    });
  await expect(drain('{ok, ok}\n')).resolves.toBeUndefined();
  await expect(drain('{ok, {error, timeout}}')).rejects.toThrow('{error, timeout}');
});
