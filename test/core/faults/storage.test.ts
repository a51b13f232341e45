// @module-tag randomized
import { describe, expect, test } from 'vitest';
import { DURABILITY, FILE_SYSTEMS, type FileSystemKind } from '../../../src/core/faults/durability.ts';
import { resizeBytes, writeBytes } from '../../../src/core/faults/file-bytes.ts';
import { matchesFile } from '../../../src/core/faults/storage/corruption.ts';
import { UnsyncedChanges } from '../../../src/core/faults/unsynced-changes.ts';
import { randomOf } from '../../../src/core/world/random.ts';
import { TextBytes } from '../../../src/worlds/sim/text-files.ts';
import { seeds } from '../../effort.ts';

const BLOCK = 4096;

/** One durable file on the disk model, without timers. */
function diskWith(kind: FileSystemKind, content = '') {
  const rules = { ...DURABILITY[kind], journalEvery: Infinity, dataAfter: Infinity };
  const model = new UnsyncedChanges<TextBytes>({ rules, nameOf: () => 'f' });
  const file = new TextBytes(content);
  const scope = (range?: [number, number]) => ({ upTo: model.latest, dataOnly: true, range });
  return {
    model,
    file,
    write: (text: string, at = file.size) =>
      model.addData(model.stamp(), file, writeBytes(file, Buffer.from(text), at)),
    resize: (size: number) => model.addData(model.stamp(), file, resizeBytes(file, size)),
    sync: (range?: [number, number]) => model.sync(file, scope(range)),
    failSync: () => model.failSync(file, scope(), { int: () => 0, float: () => 0 }),
  };
}

type Disk = ReturnType<typeof diskWith>;

const blocks = (letters: string) => [...letters].map((letter) => letter.repeat(BLOCK)).join('');

/** One character per block: its letter, `0` for zeros, or `~` if it is torn. */
function picture({ text }: TextBytes): string {
  const all = text.match(/[\s\S]{1,4096}/g) ?? [];
  return all.map((block) => (new Set(block).size > 1 ? '~' : block[0] === '\0' ? '0' : block[0])).join('');
}

/** Every state that a power loss may leave after these calls. */
function statesAfter(kind: FileSystemKind, content: string, act: (disk: Disk) => void): string[] {
  const prepared = () => {
    const disk = diskWith(kind, blocks(content));
    act(disk);
    return disk;
  };
  const { digests, isComplete } = prepared().model.crashStates();
  expect(isComplete).toBe(true);
  const states = digests.map((_, state) => {
    const { model, file } = prepared();
    model.losePower('subset', randomOf(1), { state });
    return picture(file);
  });
  return [...new Set(states)].sort();
}

describe('a power loss', () => {
  test.each(FILE_SYSTEMS)(
    'on %s keeps any subset of overwritten blocks, and everything that was synced',
    (kind) => {
      const overwrite = (disk: Disk) => {
        disk.write(blocks('x'), 0);
        disk.write(blocks('y'), BLOCK);
      };
      const torn = kind === 'btrfs' ? [] : ['x~', '~y'];
      expect(statesAfter(kind, 'ab', overwrite)).toEqual(['ab', 'ay', 'xb', 'xy', ...torn]);
      expect(statesAfter(kind, 'ab', (disk) => [overwrite(disk), disk.sync()])).toEqual(['xy']);
    },
  );

  test.each([
    ['ext4', ['a', 'a0', 'a00', 'a0y', 'ax', 'ax0', 'axy', 'ax~', 'a~y']],
    ['btrfs', ['a', 'ax', 'axy']],
    ['xfs', ['a', 'a0y', 'ax', 'axy', 'a~y']],
    ['posix', ['a', 'a0', 'a00', 'a0y', 'ax', 'ax0', 'axy', 'ax~', 'a~y']],
  ] as const)('on %s leaves an append as %j', (kind, states) => {
    expect(statesAfter(kind, 'a', (disk) => disk.write(blocks('xy')))).toEqual(states);
  });

  test.each(FILE_SYSTEMS)('on %s never mixes the data from before and after a truncation', (kind) => {
    const states = statesAfter(kind, 'ab', (disk) => [disk.resize(0), disk.write(blocks('xy'))]);
    expect(states.filter((state) => /[ab]/.test(state))).toEqual(['ab']);
    expect(states).toEqual(expect.arrayContaining(['', 'x', 'xy']));
  });

  test('keeps the range that msync or a synchronous write covered, and may lose the rest', () => {
    const states = statesAfter('btrfs', 'ab', (disk) => [
      disk.write(blocks('xy'), 0),
      disk.sync([BLOCK, 2 * BLOCK]),
    ]);
    expect(states).toEqual(['ay', 'xy']);
  });

  test.each(FILE_SYSTEMS)(
    'on %s leaves each sector in a version since its last sync, and reports what it took',
    (kind) => {
      for (const seed of seeds(300)) {
        const random = randomOf(seed);
        const disk = diskWith(kind, 'a'.repeat(random.int(3 * BLOCK)));
        let versions = [disk.file.text];
        let wasTruncated = false;
        for (let step = 0; step < 8; step++) {
          const [what, size] = [random.int(10), random.int(4 * BLOCK)];
          if (what === 0) disk.sync();
          else if (what > 1)
            disk.write('bcdefghi'[step]!.repeat(1 + random.int(2 * BLOCK)), random.int(disk.file.size + 600));
          else if (size !== disk.file.size) disk.resize(size);
          wasTruncated = what !== 0 && (wasTruncated || what === 1);
          versions = [...(what === 0 ? [] : versions), disk.file.text];
        }
        const { lost = [] } = disk.model.losePower('subset', random);
        const [after, before] = [disk.file.text, versions.at(-1)!];
        expect(versions.some(({ length }) => length === after.length) || after.length % BLOCK === 0).toBe(
          true,
        );
        expect(after.length).toBeGreaterThanOrEqual(Math.min(...versions.map(({ length }) => length)));
        for (let at = 0; at < after.length; at += 512) {
          const sector = after.slice(at, at + 512);
          const isVersion = (version: string) =>
            version.slice(at, at + sector.length).padEnd(sector.length, '\0') === sector;
          expect(versions.some(isVersion), `seed ${seed}, byte ${at}`).toBe(true);
        }
        if (wasTruncated) continue;
        const isReported = (at: number) => lost[0]?.ranges.some(([from, to]) => from <= at && at < to);
        const unreported = [...before].findIndex(
          (byte, at) => byte !== (after[at] ?? '\0') && !isReported(at),
        );
        expect(unreported, `seed ${seed}`).toBe(-1);
      }
    },
  );

  test('has equal digests for equal states at different moments, and says when it lists a sample', () => {
    const disk = diskWith('ext4');
    disk.write('one');
    const before = disk.model.crashStates().digests;
    disk.write('two');
    expect(disk.model.crashStates().digests.slice(0, before.length)).toEqual(before);
    disk.resize(20 * BLOCK);
    disk.sync();
    disk.write(blocks('x'.repeat(20)), 0);
    const { digests, isComplete } = disk.model.crashStates();
    expect(isComplete).toBe(false);
    expect(new Set(digests).size).toBeGreaterThan(20);
  });
});

describe('after a failed fsync', () => {
  const failed = (kind: FileSystemKind) => {
    const disk = diskWith(kind, blocks('ab'));
    disk.write(blocks('xy'), 0);
    disk.failSync();
    disk.sync();
    return disk;
  };

  test.each(['ext4', 'xfs', 'posix'] as const)(
    '%s reads the new data until a reboot, although a retry succeeded',
    (kind) => {
      const { model, file } = failed(kind);
      expect(picture(file)).toBe('xy');
      const loss = model.losePower('lost', randomOf(1));
      expect(picture(file)).toBe('ab');
      expect(loss.afterFailedSync).toEqual([{ file: 'f', ranges: [[0, 2 * BLOCK]] }]);
    },
  );

  test('an eviction brings the old data back', () => {
    const { model, file } = failed('ext4');
    expect(model.maybeEvict({ int: () => 1, float: () => 0 })).toEqual([
      { file: 'f', ranges: [[0, 2 * BLOCK]] },
    ]);
    expect(picture(file)).toBe('ab');
  });

  test('btrfs reads the old data at once', () => {
    expect(picture(failed('btrfs').file)).toBe('ab');
  });

  test('a page that is written and synced again is durable as a whole', () => {
    const disk = failed('ext4');
    disk.write('y', BLOCK);
    disk.sync();
    disk.model.losePower('lost', randomOf(1));
    expect(picture(disk.file)).toBe('ay');
  });
});

describe('corruption', () => {
  const damaged = (how: Parameters<Disk['model']['corrupt']>[0]) => {
    const disk = diskWith('ext4', blocks('ab'));
    disk.resize(100 * BLOCK);
    disk.write(blocks('x'), BLOCK);
    const damage = disk.model.corrupt(
      how,
      [{ id: disk.file, file: 'f', open: () => disk.file }],
      randomOf(1),
    )!;
    disk.model.losePower('lost', randomOf(1));
    return { ...disk, damage, used: picture(disk.file).replace(/0+$/, '') };
  };

  test('hits used blocks, outlasts a power loss, and names the bytes', () => {
    const flipped = damaged('bit-flip');
    expect(flipped.used).toBe(flipped.damage.at < BLOCK ? '~x' : 'a~');
    const truncated = damaged('truncate');
    expect(truncated.damage.ranges).toEqual([[truncated.file.size, 100 * BLOCK]]);
    expect(truncated.file.size).toBeLessThan(2 * BLOCK);
    expect(damaged('misdirected').used).toMatch(/^(aa|xx)$/);
    expect(damaged('stale')).toMatchObject({ used: 'ab', damage: { ranges: [[BLOCK, 2 * BLOCK]] } });
  });

  test('leaves a block unreadable until it is overwritten', () => {
    const { model, file, damage, write } = damaged('unreadable');
    expect(model.firstUnreadable(file, 0, 3 * BLOCK)).toBe(damage.at);
    expect(model.firstUnreadable(file, 2 * BLOCK, BLOCK)).toBe(null);
    write(blocks('z'), damage.at);
    expect(model.firstUnreadable(file, 0, 3 * BLOCK)).toBe(null);
  });

  test.each([
    ['', true],
    ['wal/0', true],
    ['*.wal', true],
    ['member/**/*.wal', true],
    ['member/*.wal', false],
    ['?.wal', false],
    ['*(.wal', false],
  ])('the pattern %j matches /data/member/wal/01.wal: %s', (pattern, matches) => {
    expect(matchesFile('/data/member/wal/01.wal', pattern)).toBe(matches);
  });
});
