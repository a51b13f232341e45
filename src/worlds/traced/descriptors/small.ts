import { replaceInvalidBytes, Utf8Decoder } from '../../../../histories/text/utf8.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { RandomStream } from '../../../core/world/random.ts';
import type { Alarm } from '../../sim/event-queue.ts';
import { ERRNO } from '../kernel/errno.ts';
import { Description, POLLIN, POLLOUT } from './description.ts';

/** The maximum value of an eventfd(2). */
const MAX_COUNT = 0xffff_ffff_ffff_fffen;

/** An eventfd(2). */
export class EventCounter extends Description {
  private count: bigint;
  private readonly isSemaphore: boolean;

  constructor(count: number, isSemaphore: boolean) {
    super();
    this.count = BigInt(count);
    this.isSemaphore = isSemaphore;
  }

  get ready(): number {
    return (this.count > 0n ? POLLIN : 0) | (this.count < MAX_COUNT ? POLLOUT : 0);
  }

  read(limit: number): Uint8Array | number {
    if (limit < 8) return ERRNO.EINVAL;
    if (this.count === 0n) return ERRNO.EAGAIN;
    const value = this.isSemaphore ? 1n : this.count;
    this.count -= value;
    this.changed();
    return encodeUint64(value);
  }

  write(bytes: Uint8Array): number {
    if (bytes.length !== 8) return ERRNO.EINVAL;
    const value = Buffer.from(bytes).readBigUInt64LE(0);
    if (value > MAX_COUNT) return ERRNO.EINVAL;
    if (this.count + value > MAX_COUNT) return ERRNO.EAGAIN;
    this.count += value;
    this.changed();
    return 8;
  }

  protected close(): void {}
}

/** A timerfd (timerfd_create(2)). */
export class TimerDescription extends Description {
  /** The clock ID. */
  readonly clock: number;
  /** The period, or 0 for a one-shot timer. */
  interval: Nanos = 0;
  private readonly now: () => Nanos;
  private expirations = 0n;
  private alarm: Alarm | null = null;
  private expiresAt: Nanos = 0;

  constructor(clock: number, now: () => Nanos) {
    super();
    this.clock = clock;
    this.now = now;
  }

  /** Time until the next expiry, or 0 if the timer is disarmed. */
  get left(): Nanos {
    return this.alarm === null ? 0 : Math.max(1, this.expiresAt - this.now());
  }

  get ready(): number {
    return this.expirations > 0n ? POLLIN : 0;
  }

  /** Arms the timer, or disarms it if `arm` is null. `arm` schedules each expiry. */
  set(
    arm: ((expire: () => void) => { readonly alarm: Alarm; readonly at: Nanos }) | null,
    interval: Nanos,
  ): void {
    this.stop();
    this.expirations = 0n;
    this.interval = interval;
    if (arm === null) return;
    const start = () => {
      const { alarm, at } = arm(expire);
      this.alarm = alarm;
      this.expiresAt = at;
    };
    const expire = () => {
      this.expirations++;
      this.alarm = null;
      if (interval > 0) start();
      this.changed();
    };
    start();
  }

  read(limit: number): Uint8Array | number {
    if (limit < 8) return ERRNO.EINVAL;
    const { expirations } = this;
    if (expirations === 0n) return ERRNO.EAGAIN;
    this.expirations = 0n;
    return encodeUint64(expirations);
  }

  write(): number {
    return ERRNO.EINVAL;
  }

  protected close(): void {
    this.stop();
  }

  private stop(): void {
    if (this.alarm !== null) this.alarm.wake = null;
    this.alarm = null;
  }
}

/** The stdout or stderr of a program. */
export class Output extends Description {
  readonly ready = POLLOUT;
  /** Whether other programs consume the output, so that it is more than a log. */
  readonly isRead: boolean;
  /** The text of the latest write. */
  latest = '';
  private readonly onText: (text: string, exact?: string) => void;
  private readonly decoder = new Utf8Decoder();

  constructor(onText: Output['onText'], isRead = false) {
    super();
    this.onText = onText;
    this.isRead = isRead;
  }

  read(): number {
    return ERRNO.EBADF;
  }

  write(bytes: Uint8Array): number {
    this.print(this.decoder.write(bytes));
    return bytes.length;
  }

  protected close(): void {
    const rest = this.decoder.end();
    if (rest) this.print(rest);
  }

  private print(exact: string): void {
    this.latest = replaceInvalidBytes(exact);
    this.onText(this.latest, exact);
  }
}

/** A seeded `/dev/urandom`. */
export class RandomDevice extends Description {
  readonly ready = POLLIN | POLLOUT;
  private readonly random: RandomStream;

  constructor(random: RandomStream) {
    super();
    this.random = random;
  }

  read(limit: number): Uint8Array {
    return randomBytes(this.random, limit);
  }

  write(bytes: Uint8Array): number {
    return bytes.length;
  }

  protected close(): void {}
}

export function randomBytes(random: RandomStream, length: number): Uint8Array {
  const words = new Uint32Array(Math.ceil(length / 4));
  for (let i = 0; i < words.length; i++) words[i] = random.uint32();
  return new Uint8Array(words.buffer, 0, length);
}

function encodeUint64(value: bigint): Uint8Array {
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64LE(value);
  return bytes;
}
