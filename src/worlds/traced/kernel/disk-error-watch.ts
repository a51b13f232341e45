import type { FailedCalls, Reaction } from '../../../core/ledger/disk-fault-log.ts';
import { MILLISECOND, type Nanos } from '../../../core/world/nanos.ts';
import { DatagramDescription } from '../descriptors/datagrams.ts';
import { StreamDescription } from '../descriptors/stream.ts';
import { CALL, numbersOf } from '../trace/calls.ts';
import { ERRNO } from './errno.ts';
import { type Outcome, type Thread, WAITS } from './kernel.ts';

const SIGABRT = 6;

const ACCEPTS = numbersOf('accept', 'accept4');
const POLLS = numbersOf('poll', 'ppoll', 'select', 'pselect6', 'epoll_wait', 'epoll_pwait', 'epoll_pwait2');
const RECEIVES = numbersOf('read', 'readv', 'recvfrom', 'recvmsg', 'recvmmsg');
const SENDS = numbersOf('write', 'writev', 'sendto', 'sendmsg', 'sendmmsg');

/** A death is judged within this time, and so is the exit of a wrapper that follows it. */
const REPORTED_WITHIN: Nanos = 200 * MILLISECOND;

/** The activity of a thread since its latest failed call. */
interface Sequel {
  hasBlocked?: true;
  hasAwaitedInput?: true;
  hasCommunicated?: true;
  /** Whether it has opened a connection, over which it may be reporting the error. */
  isCalling?: boolean;
}

/** Follows the threads of a machine from a failed disk call to the death of their process. It never changes the run. */
export class DiskErrorWatch {
  private readonly now: () => Nanos;
  private readonly sequels = new WeakMap<Thread, Sequel>();
  /** The sequel of the latest failed call since the machine's processes were killed. */
  private latest: Sequel | undefined;
  private ioErrorAt: Nanos | null = null;
  private death: { readonly time: Nanos; readonly reaction: Reaction | undefined } | undefined;

  constructor(now: () => Nanos) {
    this.now = now;
  }

  get failedCalls(): FailedCalls {
    return { ioErrorAt: this.ioErrorAt, reaction: this.hasRecentDeath ? this.death!.reaction : undefined };
  }

  afterCall(thread: Thread, outcome: Outcome): void {
    const sequel = this.latest && this.sequels.get(thread);
    if (sequel !== undefined) this.follow(sequel, thread, outcome);
    this.noteResult(outcome, thread);
  }

  beforeCall(thread: Thread): void {
    if (!isFatalCall(thread) || (this.hasRecentDeath && !this.sequels.has(thread))) return;
    this.death = { time: this.now(), reaction: this.reactionOf(thread) };
  }

  /** An asynchronous request has no `thread`, because any thread may collect its result. */
  noteResult(result: Outcome, thread?: Thread): void {
    if (result !== ERRNO.EIO && result !== ERRNO.ENOSPC) return;
    if (result === ERRNO.EIO) this.ioErrorAt = this.now();
    if (this.death?.reaction === 'unrelated') this.death = undefined;
    this.latest = {};
    if (thread !== undefined) this.sequels.set(thread, this.latest);
  }

  noteKill(): void {
    this.latest = undefined;
  }

  private get hasRecentDeath(): boolean {
    return this.death !== undefined && this.now() - this.death.time <= REPORTED_WITHIN;
  }

  private follow(sequel: Sequel, thread: Thread, outcome: Outcome): void {
    const { call } = thread;
    if (call === CALL.connect || ACCEPTS.has(call)) sequel.isCalling = call === CALL.connect;
    const isInput = ACCEPTS.has(call) || (RECEIVES.has(call) && usesSocket(thread));
    if (outcome === WAITS) {
      if (!thread.isSyncing) sequel.hasBlocked = true;
      if (!sequel.isCalling && (isInput || POLLS.has(call))) sequel.hasAwaitedInput = true;
    } else if (typeof outcome === 'number' && outcome > 0)
      if (isInput || (SENDS.has(call) && usesSocket(thread))) sequel.hasCommunicated = true;
  }

  private reactionOf(thread: Thread): Reaction | undefined {
    if (this.latest === undefined) return 'unrelated';
    const sequel = this.sequels.get(thread);
    if (sequel === undefined) return undefined;
    if (!sequel.hasBlocked && !sequel.hasCommunicated) return 'immediate';
    // A later error of another thread may have been handed to this thread.
    return sequel === this.latest && sequel.hasAwaitedInput && sequel.hasCommunicated
      ? 'unrelated'
      : undefined;
  }
}

/** Whether a thread is aborting its process, or exiting it with an error. */
function isFatalCall(thread: Thread): boolean {
  const { call } = thread;
  if (call === CALL.exit_group) return thread.int(0) !== 0;
  return call === CALL.tgkill ? thread.int(2) === SIGABRT : call === CALL.tkill && thread.int(1) === SIGABRT;
}

function usesSocket({ description }: Thread): boolean {
  return description instanceof StreamDescription || description instanceof DatagramDescription;
}
