import { FIRST_DESCRIPTORS } from '../trace/plain-calls.ts';
import type { Description } from './description.ts';

interface Entry {
  readonly description: Description;
  closesOnExec: boolean;
}

/** The descriptors of one process that are simulated. The kernel has a stand-in for each, which keeps its number. */
export class DescriptorTable {
  private readonly entries = new Map<number, Entry>();
  /** A bit for each of the first descriptors that is simulated. */
  readonly first = new Int32Array(FIRST_DESCRIPTORS / 32);

  /** Generation counter; invalidates cached descriptions. */
  generation = 0;

  *[Symbol.iterator](): IterableIterator<readonly [fd: number, description: Description]> {
    for (const [fd, { description }] of this.entries) yield [fd, description];
  }

  get(fd: number): Description | undefined {
    return this.entries.get(fd)?.description;
  }

  /** A descriptor more; what the number stood for is closed. */
  set(fd: number, description: Description, closesOnExec: boolean): void {
    description.hold();
    this.close(fd);
    this.entries.set(fd, { description, closesOnExec });
    this.generation++;
    if (fd < FIRST_DESCRIPTORS) this.first[fd >> 5]! |= 1 << (fd & 31);
  }

  close(fd: number): void {
    const entry = this.entries.get(fd);
    if (entry === undefined) return;
    this.entries.delete(fd);
    this.generation++;
    if (fd < FIRST_DESCRIPTORS) this.first[fd >> 5]! &= ~(1 << (fd & 31));
    entry.description.release();
  }

  closeOnExec(fd: number, closes: boolean): void {
    const entry = this.entries.get(fd);
    if (entry !== undefined) entry.closesOnExec = closes;
  }

  closeRange(first: number, last: number): void {
    for (const fd of [...this.entries.keys()]) if (fd >= first && fd <= last) this.close(fd);
  }

  /** Another program has taken over. */
  onExec(): void {
    for (const [fd, { closesOnExec }] of [...this.entries]) if (closesOnExec) this.close(fd);
  }

  /** That of a child. */
  fork(): DescriptorTable {
    const child = new DescriptorTable();
    for (const [fd, { description, closesOnExec }] of this.entries) child.set(fd, description, closesOnExec);
    return child;
  }
}
