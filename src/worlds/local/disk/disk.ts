import { type ChildProcess, fork } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { Revisit } from '../../../../histories/revisit-events.ts';
import type { FileSystemKind } from '../../../core/faults/durability.ts';
import type { Corruption, UnsyncedFate } from '../../../core/faults/fault.ts';
import { recordFailure } from '../../../core/faults/invariant.ts';
import type { Damage } from '../../../core/faults/storage/corruption.ts';
import { RUN_MARK, runMark } from '../run-mark.ts';
import { within } from '../within.ts';
import { mountedDisks, removeDisk, sourceOf } from './leftovers.ts';
import type { DiskAnswers, DiskCommand, DiskSetup, FromDisk, OngoingDiskFaults, ToDisk } from './messages.ts';
import type { DiskPowerLoss } from './volatile-disk.ts';

export interface DiskOptions {
  /** The run's ID, used to find leftover mounts and processes. */
  readonly run: string;
  readonly node: string;
  /** Created if it does not exist. */
  readonly mountPoint: string;
  /** Directory for file contents, preferably in memory (/dev/shm). Created if it does not exist. */
  readonly backing: string;
  /** Seed for I/O errors, lost writes and bit flips. */
  readonly seed: string;
  /** Default: ext4. */
  readonly fileSystem?: FileSystemKind | undefined;
}

const PROGRAM = new URL('./disk-process.js', import.meta.url);

/** Time allowed for the disk's process to start or to complete a command. */
const COMMAND_TIMEOUT_MS = 30_000;

/** Time allowed for the disk's process to exit. */
const EXIT_TIMEOUT_MS = 5_000;

/** The fault settings of a healthy disk. */
export const NO_DISK_FAULTS: OngoingDiskFaults = { eio: 0, full: false, slow: 0 };

/**
 * A node's disk: a FUSE file system that tracks unsynced changes so that a power loss can discard them. Like a newly
 * formatted disk, it is owned by root; `chown` its root directory for other users.
 */
export class NodeDisk {
  isSlow = false;
  onRevisit: (revisit: Revisit) => void = () => {};
  /** The mount point. */
  readonly path: string;
  private readonly process: ChildProcess;
  /** Resolves when the disk's process has exited. */
  readonly ended: Promise<void>;
  private readonly pendingCommands = new Map<
    number,
    { resolve(answer: never): void; reject(error: Error): void }
  >();
  private lastCommandId = 0;

  private constructor(path: string, process: ChildProcess) {
    this.path = path;
    this.process = process;
    this.ended = new Promise((resolve) => process.once('exit', () => resolve()));
  }

  /** Starts the disk's process and mounts the disk. Throws with the reason on failure (see `whyNoFuseDisks`). */
  static async mount({ run, node, mountPoint, backing, seed, fileSystem }: DiskOptions): Promise<NodeDisk> {
    mkdirSync(mountPoint, { recursive: true });
    mkdirSync(backing, { recursive: true, mode: 0o700 });
    const setup: DiskSetup = { mountPoint, backing, seed, fileSystem, source: sourceOf(run, node) };
    const child = fork(fileURLToPath(PROGRAM), [JSON.stringify(setup)], {
      execArgv: [],
      serialization: 'json',
      env: { ...process.env, [RUN_MARK]: runMark(run) },
      // Do not inherit stdin and stdout: a reader of stdout would wait for this process to exit.
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
    });
    const disk = new NodeDisk(mountPoint, child);
    try {
      await within(COMMAND_TIMEOUT_MS, disk.ready(), () => disk.timeoutMessage('mount'));
      return disk;
    } catch (error) {
      await disk.remove().catch(() => {});
      throw error;
    }
  }

  /** PID of the disk's process. */
  get pid(): number {
    return this.process.pid!;
  }

  /** Updates the given fault settings and keeps the rest. */
  async change(trouble: Partial<OngoingDiskFaults>): Promise<void> {
    if (trouble.slow !== undefined) this.isSlow = trouble.slow > 0;
    await this.request('change', { do: 'change', trouble });
  }

  /** Clears all faults. Lost or corrupted data is not restored. */
  async heal(): Promise<void> {
    await this.change(NO_DISK_FAULTS);
  }

  /**
   * Simulates a power loss: unsynced data is lost, truncated to a prefix, or torn. Kill the node's processes first, but
   * do not wait for them to exit, because this call is what unblocks processes that wait for the disk.
   */
  losePower(fate: UnsyncedFate): Promise<DiskPowerLoss> {
    return this.request('lose-power', { do: 'lose-power', fate });
  }

  /** Corrupts a file whose path matches the pattern `file`. Returns null if none matches. */
  corrupt(how: Corruption | 'bit-flip', file: string): Promise<Damage | null> {
    return this.request('corrupt', { do: 'corrupt', how, file });
  }

  /** Ends a setup, whose files do not count as the programs' data. With `isDurable`, all writes so far become durable. */
  async endSetup({ isDurable = true } = {}): Promise<void> {
    await this.request('end-setup', { do: 'end-setup', isDurable });
  }

  /** Unmounts the disk, even if it is in use, and discards its contents. */
  async unmount(): Promise<void> {
    await this.request('unmount', { do: 'unmount' }).catch(() => {});
    await this.remove();
  }

  /** Ends the disk's process and removes any mount that it left behind. */
  private async remove(): Promise<void> {
    const exit = within(EXIT_TIMEOUT_MS, this.ended, () => this.timeoutMessage('end'));
    try {
      // The process exits on its own after unmounting.
      await exit;
    } catch {
      this.process.kill('SIGKILL');
    }
    for (const mounted of mountedDisks()) if (mounted.path === this.path) await removeDisk(mounted);
    // A process blocked on its own mount can exit only now.
    await within(EXIT_TIMEOUT_MS, this.ended, () => this.timeoutMessage('end'));
  }

  private timeoutMessage(what: string): string {
    return `the disk ${this.path} (process ${this.pid}) did not complete "${what}" in time`;
  }

  private ready(): Promise<void> {
    return new Promise((resolve, reject) => {
      this.process.on('message', (message: FromDisk) => {
        if ('ready' in message) resolve();
        else if ('failed' in message) reject(new Error(`cannot mount ${this.path}: ${message.failed}`));
        else if ('broken' in message) recordFailure(message.broken);
        else if ('revisit' in message) this.onRevisit(message.revisit);
        else this.settle(message);
      });
      this.process.once('error', reject);
      this.process.once('exit', (code, signal) => {
        const error = new Error(`the process of the disk ${this.path} ended (${signal ?? code})`);
        reject(error);
        for (const { reject: rejectCommand } of this.pendingCommands.values()) rejectCommand(error);
        this.pendingCommands.clear();
      });
    });
  }

  private settle({ id, answer, error }: Extract<FromDisk, { readonly id: number }>): void {
    const pending = this.pendingCommands.get(id);
    this.pendingCommands.delete(id);
    if (error !== undefined) pending?.reject(new Error(`the disk ${this.path}: ${error}`));
    else pending?.resolve(answer as never);
  }

  private request<K extends DiskCommand['do']>(
    _: K,
    command: Extract<DiskCommand, { readonly do: K }>,
  ): Promise<DiskAnswers[K]> {
    const id = ++this.lastCommandId;
    const answer = new Promise<DiskAnswers[K]>((resolve, reject) => {
      this.pendingCommands.set(id, { resolve, reject });
      const message: ToDisk = { id, ...(command as DiskCommand) };
      this.process.send(message, (error) => {
        if (error === null) return;
        this.pendingCommands.delete(id);
        reject(new Error(`the disk ${this.path} has no process any more`, { cause: error }));
      });
    });
    return within(COMMAND_TIMEOUT_MS, answer, () => this.timeoutMessage(command.do));
  }
}
