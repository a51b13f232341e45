// @module-tag slow
// @module-tag node-internals
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runOnHost } from '../host.ts';
import { compareWithReal } from './compare-with-real.ts';

const PROGRAM = join(import.meta.dirname, 'children-as-real.cjs');

compareWithReal('children', PROGRAM, runOnHost(PROGRAM));

test('a machine that is killed takes all its processes with it, at any moment', () => {
  for (const killAfter of [30e6, 90e6, 200e6, 700e6]) {
    const [one, same] = [runOnHost(PROGRAM, { killAfter }), runOnHost(PROGRAM, { killAfter })];
    expect(one).toMatchObject({ code: null, stdout: '', stderr: '' });
    expect(same).toEqual(one);
  }
});
