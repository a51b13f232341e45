import { expect, test } from 'vitest';
import { DURABILITY, FILE_SYSTEMS, type FileSystemKind } from '../../../src/core/faults/durability.ts';
import { randomOf } from '../../../src/core/world/random.ts';
import {
  appendRecord,
  readRecords,
  replaceRecords,
} from '../../../src/systems/algorithms/shared/record-file.ts';
import { SimDisk } from '../../../src/worlds/sim/disk.ts';

function stop(reason: string): never {
  throw new Error(reason);
}

const records = Array.from({ length: 12 }, (_, n) => ({ n, padding: 'x'.repeat(500) }));

function diskWith(fileSystem: FileSystemKind, seed: number, synced: readonly object[]) {
  const sim = new SimDisk(randomOf(seed), undefined, DURABILITY[fileSystem]);
  const disk = sim.forActor((tag) => sim.finishSync(sim.beginSync(tag, 0)));
  replaceRecords(disk, 'log', synced);
  disk.sync('start');
  return { sim, disk };
}

test.each(FILE_SYSTEMS)(
  'on %s a power loss leaves a prefix of the records, including all synced records',
  (kind) => {
    for (let seed = 1; seed <= 100; seed++) {
      const { sim, disk } = diskWith(kind, seed, records.slice(0, 2));
      if (seed % 2 === 0) replaceRecords(disk, 'log', records.slice(0, 2));
      for (const record of records.slice(2)) appendRecord(disk, 'log', record);
      sim.losePower('subset');
      const read = readRecords({ disk, stop }, 'log');
      expect(read).toEqual(records.slice(0, Math.max(2, read.length)));
    }
  },
);

test('a zeroed sector ends the records, and does not stop the node', () => {
  const { disk } = diskWith('ext4', 1, []);
  disk.write('log', `${'\0'.repeat(512)}\n{}\n`);
  expect(readRecords({ disk, stop }, 'log')).toEqual([]);
});

test('a single zero byte in a record stops the node', () => {
  const { disk } = diskWith('ext4', 1, records);
  disk.write('log', disk.read('log')!.replace('x', '\0'));
  expect(() => readRecords({ disk, stop }, 'log')).toThrow('record 1: damaged');
});
