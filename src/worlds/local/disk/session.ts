import { spawn } from 'node:child_process';
import { closeSync, openSync, statfs, write } from 'node:fs';
import { Worker } from 'node:worker_threads';
import type { Revisit } from '../../../../histories/revisit-events.ts';
import type { Corruption, UnsyncedFate } from '../../../core/faults/fault.ts';
import type { Damage } from '../../../core/faults/storage/corruption.ts';
import { scaledByLoad } from '../../../core/watchdog/deadline.ts';
import { encodeInvalidation } from './fuse.ts';
import { MOUNT_TIMEOUT_MS } from './leftovers.ts';
import type { FromLoop, LoopSetup, ToLoop } from './loop-messages.ts';
import type { OngoingDiskFaults } from './messages.ts';
import type { DiskPowerLoss } from './volatile-disk.ts';

const LOOP = new URL('./fuse-loop.js', import.meta.url);

type Reply<K extends FromLoop['did']> = Extract<FromLoop, { readonly did: K }>;

/** A FUSE mount and the thread that serves it. */
export class Session {
  private readonly mountPoint: string;
  private readonly source: string;
  private readonly loop: Worker;
  /** Rejects if the thread throws, after which no request is served. */
  readonly failed: Promise<never>;
  private fd = -1;
  private servingEnded: Promise<unknown> = Promise.resolve();
  private readonly pendingReplies = new Map<FromLoop['did'], (reply: FromLoop) => void>();
  /** Timers that complete delayed syncs, keyed by sync number. */
  private readonly slowSyncs = new Map<number, NodeJS.Timeout>();

  constructor(mountPoint: string, source: string, setup: LoopSetup, onRevisit: (revisit: Revisit) => void) {
    this.mountPoint = mountPoint;
    this.source = source;
    this.loop = new Worker(LOOP, { workerData: setup });
    this.failed = new Promise((_, reject) => this.loop.once('error', reject));
    this.loop.on('message', (message: FromLoop) =>
      message.did === 'revisit' ? onRevisit(message.revisit) : this.receive(message),
    );
  }

  /** Mounts the file system. Throws with the output of mount(8) on failure. */
  async mount(): Promise<void> {
    this.fd = openSync('/dev/fuse', 'r+');
    const mountOptions = 'fd=3,rootmode=040000,user_id=0,group_id=0,allow_other,default_permissions,noatime';
    const args = ['-i', '-t', 'fuse.momus', '-o', mountOptions, this.source, this.mountPoint];
    await run('mount', args, this.fd);
    this.servingEnded = this.request('serve', { do: 'serve', fd: this.fd });
  }

  /**
   * Unmounts immediately. Pending requests fail, the kernel drops its cache including dirty pages, and programs can
   * only close their open files.
   */
  async abort(): Promise<void> {
    for (const timer of this.slowSyncs.values()) clearTimeout(timer);
    this.slowSyncs.clear();
    if (this.fd === -1) return;
    // -f aborts the connection, which unblocks waiting processes; -l detaches the mount even if it is in use.
    await run('umount', ['-i', '-f', '-l', this.mountPoint]);
    await this.servingEnded;
    closeSync(this.fd);
    this.fd = -1;
  }

  async change({ eio, full, slow }: OngoingDiskFaults): Promise<void> {
    await this.requestWhileServing('change', { do: 'change', faults: { eio, full }, slow });
    // When the slowdown ends, delayed syncs complete immediately.
    if (slow === 0) for (const sync of [...this.slowSyncs.keys()]) this.finishSync(sync);
  }

  async losePower(fate: UnsyncedFate): Promise<DiskPowerLoss> {
    await this.abort();
    const { loss } = await this.request('lose-power', { do: 'lose-power', fate });
    await this.mount();
    return loss;
  }

  async corrupt(how: Corruption | 'bit-flip', file: string): Promise<Damage | null> {
    const { damaged } = await this.requestWhileServing('corrupt', { do: 'corrupt', how, file });
    if (damaged === null) return null;
    // Invalidate the kernel's cache of the file. The write is asynchronous because the kernel may first wait for a page
    // that the FUSE thread has yet to deliver. It fails, harmlessly, if nothing is cached.
    await new Promise<void>((resolve) => write(this.fd, encodeInvalidation(damaged.node), () => resolve()));
    return damaged.damage;
  }

  async endSetup(isDurable: boolean): Promise<void> {
    await this.requestWhileServing('end-setup', { do: 'end-setup', isDurable });
  }

  /** Terminates the thread. Call it after `abort`. */
  async close(): Promise<void> {
    await this.loop.terminate();
  }

  private receive(message: FromLoop): void {
    if (message.did === 'begin-sync') {
      const { sync, delay } = message;
      this.slowSyncs.set(
        sync,
        setTimeout(() => this.finishSync(sync), delay / 1e6),
      );
      return;
    }
    const resolve = this.pendingReplies.get(message.did);
    this.pendingReplies.delete(message.did);
    resolve?.(message);
  }

  private finishSync(sync: number): void {
    clearTimeout(this.slowSyncs.get(sync));
    this.slowSyncs.delete(sync);
    this.loop.postMessage({ do: 'finish-sync', sync } satisfies ToLoop);
    this.knock();
  }

  /** Sends a request to the thread while it is serving. */
  private requestWhileServing<K extends ToLoop['do'] & FromLoop['did']>(
    did: K,
    message: ToLoop,
  ): Promise<Reply<K>> {
    const reply = this.request(did, message);
    this.knock();
    return reply;
  }

  /** Sends a request to the thread. At most one request of each kind may be pending. */
  private request<K extends ToLoop['do'] & FromLoop['did']>(did: K, message: ToLoop): Promise<Reply<K>> {
    const reply = new Promise<FromLoop>((resolve) => this.pendingReplies.set(did, resolve));
    this.loop.postMessage(message);
    return Promise.race([reply as Promise<Reply<K>>, this.failed]);
  }

  /**
   * Wakes the thread so that it checks its messages. statfs is the only request that the kernel always forwards and for
   * which it holds no lock; a lookup in the root directory would block behind a slow sync of that directory.
   */
  private knock(): void {
    statfs(this.mountPoint, () => {});
  }
}

/** Runs mount(8) or umount(8), passing `fd`, if given, as descriptor 3. */
async function run(program: string, args: readonly string[], fd?: number): Promise<void> {
  const child = spawn(program, args, {
    stdio: ['ignore', 'ignore', 'pipe', ...(fd === undefined ? [] : [fd])],
    timeout: scaledByLoad(MOUNT_TIMEOUT_MS),
    killSignal: 'SIGKILL',
  });
  let errorOutput = '';
  child.stderr!.on('data', (text) => {
    errorOutput += text;
  });
  const outcome = await new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('close', (code, signal) => resolve(signal ?? `code ${code}`));
  });
  if (outcome !== 'code 0') throw new Error(errorOutput.trim() || `${program} ended with ${outcome}`);
}
