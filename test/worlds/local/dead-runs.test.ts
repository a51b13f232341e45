// @module-tag slow
// @module-tag serial
// @module-tag needs-tun
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { clean, deadRuns } from '../../../src/worlds/local/dead-runs.ts';
import {
  claimLease,
  folderOf,
  type Lease,
  leaseFile,
  release,
  unlock,
} from '../../../src/worlds/local/lease.ts';
import { whyNoLinuxWorld } from '../../../src/worlds/local/support.ts';

const unsupported = whyNoLinuxWorld();

/** A lease as it looks from another container: no process here has its controller's number. */
async function foreignLease(): Promise<Lease> {
  const { id } = await claimLease();
  const lease = { id, controller: { pid: 2 ** 22 + 1, started: '1' } };
  writeFileSync(leaseFile(lease), JSON.stringify(lease));
  mkdirSync(folderOf(lease));
  return lease;
}

const ids = (runs: readonly Lease[]) => runs.map(({ id }) => id);

describe.skipIf(unsupported !== undefined)(`what killed runs leave (${unsupported ?? 'as root'})`, () => {
  test('is taken away once their controller is dead, wherever that lives, and not before', async () => {
    const lease = await foreignLease();
    expect(ids(await deadRuns())).not.toContain(lease.id);
    expect(ids((await clean({ nameless: true })).cleaned)).not.toContain(lease.id);
    expect(existsSync(folderOf(lease))).toBe(true);
    // As the kernel does when the controller dies.
    unlock(lease);
    expect(ids(await deadRuns())).toContain(lease.id);
    expect(ids((await clean({ nameless: false })).cleaned)).toContain(lease.id);
    expect([folderOf(lease), leaseFile(lease)].filter(existsSync)).toEqual([]);
  });

  test('is taken away without a lease only on request', async () => {
    const lease = await foreignLease();
    release(lease);
    expect(ids((await clean({ nameless: false })).cleaned)).not.toContain(lease.id);
    expect(existsSync(folderOf(lease))).toBe(true);
    expect(ids((await clean({ nameless: true })).cleaned)).toContain(lease.id);
    expect([folderOf(lease), leaseFile(lease)].filter(existsSync)).toEqual([]);
  });
});
