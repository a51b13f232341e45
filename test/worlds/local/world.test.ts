// @module-tag slow
// @module-tag serial
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, describe, expect, test } from 'vitest';
import { deadRuns } from '../../../src/worlds/local/dead-runs.ts';
import {
  cgroupOf,
  folderOf,
  type Lease,
  leases,
  markOf,
  namespaceOf,
} from '../../../src/worlds/local/lease.ts';
import { processesInNetwork, processesMarked } from '../../../src/worlds/local/process/process-table.ts';
import { whyNoLinuxWorld } from '../../../src/worlds/local/support.ts';
import { compiled } from '../../cli/compiled.ts';
import { ROOT } from '../../source-files.ts';
import { REAL } from './real-run.ts';

const unsupported = whyNoLinuxWorld();
const why = unsupported ?? 'as root';

const folder = mkdtempSync(join(tmpdir(), 'momus-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** A store whose followers serve stale reads without any fault. */
const EXAMPLE = join(ROOT, 'test/systems/primary-copy/kv.mjs');

/** What a run has on this machine. */
function traces(lease: Pick<Lease, 'id'>): string[] {
  const group = cgroupOf(lease);
  return [
    ...(existsSync(folderOf(lease)) ? ['folder'] : []),
    ...(existsSync(`/run/netns/${namespaceOf(lease, 1)}`) ? ['namespace'] : []),
    ...(group !== null && existsSync(group) ? ['group'] : []),
    ...(processesMarked(markOf(lease)).length > 0 ? ['processes'] : []),
    ...(readFileSync('/proc/self/mounts', 'utf8').includes(`${folderOf(lease)}/`) ? ['mounts'] : []),
  ];
}

async function until(condition: () => boolean): Promise<void> {
  while (!condition()) await sleep(20);
}

/** Whether the example's server listens on port 8080 in a process's network. Before that, it would fail to bind once Momus is gone. */
function isServer(pid: number): boolean {
  try {
    return /:1F90 0+:0000 0A /.test(readFileSync(`/proc/${pid}/net/tcp`, 'utf8'));
  } catch {
    return false;
  }
}

/** Starts the command line on the example; resolves once its servers run, with the lease that it holds. */
async function startMomus() {
  const momus = compiled(
    'test',
    EXAMPLE,
    '--world',
    'linux',
    '--time-limit',
    '60s',
    '--nemesis',
    'none',
    '--store',
    join(folder, 'store'),
  );
  const own = () => leases().find(({ controller }) => controller.pid === momus.pid);
  const ended = momus.then(({ exitCode, stdout, stderr }) => {
    throw new Error(`momus ended by itself with code ${exitCode}:\n${stdout}\n${stderr}`);
  });
  const running = until(() => {
    const lease = own();
    const runs = (node: number) =>
      processesInNetwork(`/run/netns/${namespaceOf(lease!, node)}`).some(isServer);
    return lease !== undefined && [1, 2, 3].every(runs);
  });
  await Promise.race([running, ended]);
  return { momus, lease: own()! };
}

describe.skipIf(unsupported !== undefined)(`the linux world (${why})`, { tags: ['needs-tun'] }, () => {
  test('after SIGTERM nothing is left', REAL, async () => {
    const { momus, lease } = await startMomus();
    expect(traces(lease)).toContain('processes');
    process.kill(momus.pid!, 'SIGTERM');
    expect((await momus).exitCode).toBe(130);
    expect(traces(lease)).toEqual([]);
    expect(leases().map(({ id }) => id)).not.toContain(lease.id);
  });

  test('after a SIGKILL of momus the next run takes away what is left, and says so', REAL, async () => {
    const { momus, lease } = await startMomus();
    momus.kill('SIGKILL');
    await momus;
    expect((await deadRuns()).map(({ id }) => id)).toContain(lease.id);
    const servers = processesMarked(markOf(lease));
    expect(servers.length).toBeGreaterThan(2);
    const next = await compiled(
      ...['test', EXAMPLE, '--world', 'linux', '--nemesis', 'none', '--time-limit', '10ms', '--settle', '0s'],
      ...['--store', join(folder, 'store')],
    );
    expect(next.stderr).toContain(`cleaned up the leftovers of killed runs on this machine (${lease.id})`);
    // Its number may be another run's by now.
    expect(leases().filter(({ controller }) => controller.pid === momus.pid)).toEqual([]);
    // They are dead, but there until the machine's first process has taken note of that.
    await expect
      .poll(() => servers.filter((pid) => existsSync(`/proc/${pid}`)), { timeout: 10_000 })
      .toEqual([]);
  });
});
