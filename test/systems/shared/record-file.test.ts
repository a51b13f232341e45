import { expect, test } from 'vitest';
import { FILE_SYSTEMS, type FileSystemKind } from '../../../src/core/faults/durability.ts';
import { randomOf } from '../../../src/core/world/random.ts';
import {
  appendRecord,
  readRecords,
  replaceRecords,
} from '../../../src/systems/algorithms/shared/record-file.ts';
import { programDisk, SimDisk } from '../../../src/worlds/sim/disk.ts';

function stop(reason: string): never {
  throw new Error(reason);
}

const records = Array.from({ length: 12 }, (_, n) => ({ n, padding: 'x'.repeat(500) }));

function diskWith(fileSystem: FileSystemKind, seed: number, synced: readonly object[]) {
  const sim = new SimDisk(randomOf(seed), undefined, { fileSystem });
  const disk = programDisk(sim, (tag) => sim.finishSync(sim.beginSync(tag, 0)));
  replaceRecords(disk, 'log', synced);
  disk.sync('start');
  return { sim, disk };
}

test.each(FILE_SYSTEMS)('on %s a power loss leaves a prefix of the records, with all synced ones', (kind) => {
  for (let seed = 1; seed <= 100; seed++) {
    const { sim, disk } = diskWith(kind, seed, records.slice(0, 2));
    if (seed % 2 === 0) replaceRecords(disk, 'log', records.slice(0, 2));
    for (const record of records.slice(2)) appendRecord(disk, 'log', record);
    sim.losePower('subset');
    const read = readRecords({ disk, stop }, 'log');
    expect(read).toEqual(records.slice(0, Math.max(2, read.length)));
  }
});

test('under the semantics of 0.3.0 a zeroed sector is damage', () => {
  const read = (isCoarse: boolean) => {
    const disk = programDisk(new SimDisk(randomOf(1), undefined, { isCoarse }), () => {});
    disk.write('log', `${'\0'.repeat(512)}\n{}\n`);
    return readRecords({ disk, stop }, 'log');
  };
  expect(read(false)).toEqual([]);
  expect(() => read(true)).toThrow('record 1: damaged');
});

test('a single zero byte in a record is damage', () => {
  const { disk } = diskWith('ext4', 1, records);
  disk.write('log', disk.read('log')!.replace('x', '\0'));
  expect(() => readRecords({ disk, stop }, 'log')).toThrow('record 1: damaged');
});
