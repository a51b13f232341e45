import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { removeTree } from '../../core/runtime/remove.ts';
import { Deadline, scaledByLoad } from '../../core/watchdog/deadline.ts';
import { cgroupOf, deviceOf, folderOf, isOwn, type Lease, leases, markOf, prefix, release } from './lease.ts';
import { describeProcess, processesInNetwork, processesMarked } from './process/process-table.ts';

/** Time allowed for killed processes to exit, and for retrying a failed cleanup. */
const TIMEOUT_MS = 5_000;

/** Timeout for one cleanup command. */
const COMMAND_TIMEOUT_MS = 10_000;

/** Delay between retries. */
const RETRY_DELAY_MS = 20;

/**
 * Removes all resources of a run: processes, mounts, namespaces, devices, cgroups, files, and finally the lease. It is
 * idempotent, and synchronous so that it works in an exit handler. Failures are retried for a while, because another
 * thread may still be cleaning up or writing logs.
 */
export function undo(lease: Lease): void {
  for (const deadline = new Deadline(TIMEOUT_MS); ; sleepSync(RETRY_DELAY_MS)) {
    try {
      removeResources(lease);
      return;
    } catch (cause) {
      if (deadline.isOver)
        throw new Error(`run ${lease.id} could not be cleaned up: ${(cause as Error).message}`, { cause });
    }
  }
}

function removeResources(lease: Lease): void {
  killAll(lease);
  for (const namespace of namespacesOf(lease)) run('ip', 'netns', 'delete', namespace);
  if (existsSync(`/sys/class/net/${deviceOf(lease, 0)}`)) run('ip', 'link', 'delete', deviceOf(lease, 0));
  removeGroups(lease);
  removeTree(folderOf(lease));
  release(lease);
}

/** Cleans up this process's runs at exit. A failure is reported and does not stop the other cleanups. */
export function undoOwn(): void {
  for (const lease of leases().filter(isOwn)) {
    try {
      undo(lease);
    } catch (error) {
      console.error(`${(error as Error).message}; momus doctor --clean tries again`);
    }
  }
}

/**
 * Kills all processes of a run. A process blocked on a hung or dead FUSE disk exits only after the unmount, so the loop
 * kills and unmounts until no process is left.
 */
function killAll(lease: Lease): void {
  const group = cgroupOf(lease);
  for (const deadline = new Deadline(TIMEOUT_MS); ; sleepSync()) {
    const hasCgroup = group !== null && existsSync(group);
    if (hasCgroup) writeFileSync(join(group, 'cgroup.kill'), '1');
    // Also kill helper processes outside the cgroups. Without cgroups, this finds all processes.
    const remaining = processesOf(lease);
    for (const pid of remaining) kill(pid);
    unmountAll(folderOf(lease));
    const populated = hasCgroup && readFileSync(join(group, 'cgroup.events'), 'utf8').includes('populated 1');
    if (remaining.length === 0 && !populated) return;
    if (deadline.isOver) {
      const names = remaining.flatMap((pid) => describeProcess(pid) ?? []).join(', ');
      throw new Error(`these processes did not exit: ${names || `some in ${group}`}`);
    }
  }
}

function kill(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL');
  } catch {
    // The process has already exited.
  }
}

/**
 * Finds a run's processes by mark and by network namespace, since servers may overwrite their environment. Excludes
 * this process, which may itself have been started from within a run.
 */
function processesOf(lease: Lease): number[] {
  const inNodes = namespacesOf(lease).flatMap((name) => processesInNetwork(`/run/netns/${name}`));
  const all = new Set([...processesMarked(markOf(lease)), ...inNodes]);
  return [...all].filter((pid) => pid !== process.pid && describeProcess(pid) !== null);
}

/** Lists a run's existing network namespaces. */
export function namespacesOf(lease: Lease): string[] {
  return entries('/run/netns').filter((name) => name.startsWith(`${prefix(lease)}-`));
}

/**
 * Unmounts everything below a directory, deepest first. The unmount is lazy, because a killed file system does not
 * respond.
 */
function unmountAll(folder: string): void {
  const mounts = readFileSync('/proc/self/mounts', 'utf8')
    .split('\n')
    .map((line) => line.split(' ')[1] ?? '')
    .filter((path) => path.startsWith(`${folder}/`));
  for (const path of mounts.sort((a, b) => b.length - a.length)) run('umount', '-i', '-f', '-l', path);
}

function removeGroups(lease: Lease): void {
  const group = cgroupOf(lease);
  if (group === null || !existsSync(group)) return;
  const children = readdirSync(group, { withFileTypes: true }).filter((entry) => entry.isDirectory());
  for (const { name } of children) rmdirSync(join(group, name));
  rmdirSync(group);
}

/** Lists a directory. Returns an empty array if it does not exist. */
export function entries(folder: string): string[] {
  return existsSync(folder) ? readdirSync(folder) : [];
}

/** Runs a command, and throws with its stderr if it fails. */
function run(command: string, ...args: string[]): void {
  const { error, status, stderr } = spawnSync(command, args, {
    encoding: 'utf8',
    stdio: ['ignore', 'ignore', 'pipe'],
    timeout: scaledByLoad(COMMAND_TIMEOUT_MS),
    killSignal: 'SIGKILL',
  });
  if (status !== 0) throw new Error(`${command} ${args.join(' ')}: ${error?.message ?? stderr.trim()}`);
}

function sleepSync(milliseconds = 2): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, milliseconds);
}
