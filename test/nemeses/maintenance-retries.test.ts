import { expect, test } from 'vitest';
import type { Op } from '../../histories/op.ts';
import { Retries } from '../../nemeses/maintenance-retries.ts';
import { SECOND } from '../../src/core/world/nanos.ts';
import { RandomStream } from '../../src/core/world/random.ts';

/** The faults of one episode, in which the tries of the operation end in these ways. Undefined: it never ends. */
function episode(ends: (string | undefined)[], isUp = true): string {
  const retries = new Retries(new RandomStream('1'), { isUp: () => isUp });
  const script = retries.episode('n1', 'checkpoint', SECOND);
  const kinds: string[] = [];
  for (let step = script.next(0); !step.done; step = script.next(0)) {
    if ('wait' in step.value) continue;
    kinds.push(step.value.kind);
    const end = step.value.kind === 'maintenance/run' ? ends.shift() : undefined;
    if (end)
      retries.observe({ f: `maintenance/${end}`, node: 'n1', value: { operation: 'checkpoint' } } as Op);
  }
  return kinds.join(' ');
}

const FIRST_TRY = 'disk/eio maintenance/run disk/heal';

test('the power fails after a successful retry', () => {
  expect(episode(['failed', 'done'])).toBe(`${FIRST_TRY} maintenance/run disk/lose-unsynced process/start`);
});

test('an operation that succeeds or hangs is not retried, and the disk is healed', () => {
  expect(episode(['done'])).toBe(FIRST_TRY);
  expect(episode([undefined])).toBe(FIRST_TRY);
});

test('a retry that fails or hangs is not followed by a power loss', () => {
  expect(episode(['failed', 'failed'])).toBe(`${FIRST_TRY} maintenance/run`);
  expect(episode(['failed', undefined])).toBe(`${FIRST_TRY} maintenance/run`);
});

test('a node that another nemesis holds down is not started', () => {
  expect(episode(['failed', 'done'], false)).toBe(`${FIRST_TRY} maintenance/run`);
});
