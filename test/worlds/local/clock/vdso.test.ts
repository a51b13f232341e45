// @module-tag slow
// @module-tag serial
import { describe, expect, test } from 'vitest';
import { findVdso, ProcessMemory } from '../../../../src/worlds/local/clock/process-memory.ts';
import { PATCH_BYTES } from '../../../../src/worlds/local/clock/routine.ts';
import { parseVdso } from '../../../../src/worlds/local/clock/vdso.ts';

const mapping = findVdso('self');

function ownVdso(): Uint8Array {
  const memory = new ProcessMemory(process.pid, null);
  const image = memory.read(mapping!)!;
  memory.close();
  return image;
}

describe.runIf(mapping !== null)('the vDSO of this kernel', () => {
  test('has its functions by the names of their calls', () => {
    expect(Object.keys(parseVdso(ownVdso()).offsets)).toEqual(
      expect.arrayContaining(['clock_gettime', 'gettimeofday']),
    );
  });

  test('would have room for a patch if it filled its pages, and is read alike afterwards', () => {
    const image = ownVdso();
    const full = image.slice(0, parseVdso(image).end);
    const before = parseVdso(full);
    expect(before.room).toBeGreaterThanOrEqual(PATCH_BYTES);
    expect(parseVdso(full.fill(0xff, before.tail))).toEqual(before);
  });

  test('is refused as one for another processor', () => {
    expect(() => parseVdso(ownVdso(), process.arch === 'x64' ? 'arm64' : 'x64')).toThrow(
      'for another processor',
    );
  });
});
