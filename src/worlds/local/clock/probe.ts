import { setTimeout as sleep } from 'node:timers/promises';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { NodeClock } from './clock.ts';

/** The comparison of a server's clock with the skew that it should show. */
export interface ClockProbe {
  /** Whether the server sees the skew: `seen` differs from `expected` by no more than `within`. */
  readonly sees: boolean;
  /** The clock offset that the server reported, in ns. */
  readonly seen: Nanos;
  /** The expected offset, in ns. */
  readonly expected: Nanos;
  /** Measurement error: half the round-trip time plus the granularity of the reported time. */
  readonly within: Nanos;
}

/**
 * Measures a server's clock offset. `readServerClock` returns its wall clock in ns since the epoch, precise to `granularity` ns.
 */
export async function probeClock(
  clock: NodeClock,
  readServerClock: () => Promise<number>,
  granularity: Nanos,
): Promise<ClockProbe> {
  const before = Date.now() * 1e6;
  const serverTime = await readServerClock();
  const after = Date.now() * 1e6;
  const seen = Math.round(serverTime - (before + after) / 2);
  const expected = clock.reading().wall;
  const within = (after - before) / 2 + granularity + 1e6;
  return { sees: Math.abs(seen - expected) <= within, seen, expected, within };
}

/** Time to wait for a server to see the skew. On a busy machine, patching can take several scans. */
const TIMEOUT_MS = 5_000;
const POLL_INTERVAL_MS = 50;

/**
 * Verifies that skew reaches a server: steps its clock by `by` ns, probes, resets the clock and probes again. This
 * detects programs that bypass the vDSO. Call it at the start of a run, before anything depends on the server's clock.
 */
export async function proveSkew(
  clock: NodeClock,
  readServerClock: () => Promise<number>,
  granularity: Nanos,
  by: Nanos,
): Promise<readonly [skewed: ClockProbe, restored: ClockProbe]> {
  clock.step(by);
  try {
    const deadline = Date.now() + TIMEOUT_MS;
    let skewed = await probeClock(clock, readServerClock, granularity);
    while (!skewed.sees && Date.now() < deadline) {
      await sleep(POLL_INTERVAL_MS);
      skewed = await probeClock(clock, readServerClock, granularity);
    }
    clock.reset();
    return [skewed, await probeClock(clock, readServerClock, granularity)];
  } finally {
    clock.reset();
  }
}
