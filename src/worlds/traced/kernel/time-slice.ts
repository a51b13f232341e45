import { ChannelEnd } from '../descriptors/byte-channel.ts';
import { type Description, POLLOUT } from '../descriptors/description.ts';
import { StreamDescription } from '../descriptors/stream.ts';
import type { DescriptorTable } from '../descriptors/table.ts';
import type { SharedPage } from '../trace/clock-page.ts';
import type { PathQuestion } from '../trace/stat-cache.ts';
import { WRITABLE as MOST, NONE, OUTGOING_BYTES } from '../trace/syscall-fast-path.ts';

/** In one stretch of so many, each call that moves data stops the program after all: else some schedules would never be seen. */
export const PLAIN = 8;

/**
 * The time from one stop of a process to the next, in which the program may answer some system calls itself (`fast-path-code.ts`). It gets the state of its descriptors at the
 * beginning, and its calls are carried out at the end. Nothing else happens in between, so the order makes no difference.
 */
export class TimeSlice {
  /** Descriptors that were asked last: they may have nothing more to give. */
  read = -1;
  poll = -1;
  private readonly page: SharedPage;
  private readonly table: DescriptorTable;
  private readonly coversFiles: boolean;
  /** Connections that were used lately. */
  private readonly used = new Int32Array(MOST).fill(-1);
  /** Their descriptions, as of this generation of the table. */
  private readonly connections: (Description | undefined)[] = Array(MOST).fill(undefined);
  private generation = -1;
  private next = 0;
  /** The descriptor whose bytes the program may read by itself; -1: none. */
  private brought = -1;
  /** Whether its calls about real files pass without a stop. */
  private passes = false;
  /** Question about a file that it has asked just now. */
  private asked: PathQuestion | null = null;

  /** Without `coversFiles`, programs also stop when they use a real file, write to a pipe, or repeat a question about a path. */
  constructor(page: SharedPage, table: DescriptorTable, coversFiles: boolean) {
    this.page = page;
    this.table = table;
    this.coversFiles = coversFiles;
  }

  /** There was something to read. */
  wasRead(fd: number): void {
    this.read = fd;
    this.use(fd);
  }

  /** A descriptor was read from or written to. */
  use(fd: number): void {
    if (this.used.includes(fd)) return;
    const description = this.table.get(fd);
    const isPipe = this.coversFiles && description instanceof ChannelEnd;
    if (!isPipe && !(description instanceof StreamDescription)) return;
    this.used[this.next] = fd;
    this.connections[this.next] = description;
    this.next = (this.next + 1) % MOST;
  }

  /** It has asked something of a path, and goes on with the answer. */
  ask(question: PathQuestion): void {
    if (this.coversFiles) this.asked = question;
  }

  /** Others run before it goes on: the answer may be another one then. */
  forget(): void {
    this.asked = null;
  }

  /** It has copied a descriptor without an end of the stretch, and has to stop at the copy, too. */
  copied(): void {
    if (this.passes) this.page.plainCalls.begin(this.table.first);
  }

  /** `thread`: the number of the one that goes on. `plain`: it gets to know only which descriptors are idle. `isWatched`: others watch what happens to files. */
  begin(thread: number, plain: boolean, isWatched: boolean): void {
    const { page, table, used, connections } = this;
    const calls = page.ownCalls;
    const lastRead = table.get(this.read);
    const reads = lastRead?.blocks === false && isIdle(lastRead);
    calls.begin(thread, reads ? this.read : NONE, isIdle(table.get(this.poll)) ? this.poll : NONE);
    this.brought = -1;
    if (this.coversFiles) {
      page.lastQuestion.show(plain ? null : this.asked);
      this.passes = !plain && !isWatched;
      page.plainCalls.begin(this.passes ? table.first : null);
    }
    this.asked = null;
    if (plain) return;
    if (this.generation !== table.generation)
      for (let i = 0; i < MOST; i++) connections[i] = table.get(used[i]!);
    this.generation = table.generation;
    for (let i = 0; i < MOST; i++) {
      const connection = connections[i];
      if (connection === undefined) continue;
      if (connection instanceof StreamDescription) this.offer(i, connection);
      else if (connection instanceof ChannelEnd && connection.room >= OUTGOING_BYTES)
        calls.allow(i, used[i]!);
    }
  }

  private offer(i: number, connection: StreamDescription): void {
    const calls = this.page.ownCalls;
    const fd = this.used[i]!;
    const isIdle = connection.isIdleWith(OUTGOING_BYTES);
    if (isIdle || connection.room >= OUTGOING_BYTES) calls.allow(i, fd);
    if (!isIdle && this.brought < 0 && connection.waiting > 0 && calls.bring(fd, connection))
      this.brought = fd;
  }

  end(): void {
    const { page, table } = this;
    // The call at which it stands now may change the answer.
    this.asked = null;
    const calls = page.ownCalls;
    const taken = calls.taken();
    if (taken > 0) {
      table.get(this.brought)!.read(taken);
      this.read = this.brought;
    }
    calls.written(this.write);
  }

  private readonly write = (fd: number, bytes: Buffer): void => void this.table.get(fd)!.write(bytes);
}

function isIdle(description: Description | undefined): boolean {
  return description !== undefined && (description.ready & ~POLLOUT) === 0;
}
