import { ByteChannel, ChannelEnd } from './byte-channel.ts';

/** An end of a pipe that has a name. */
export class NamedEnd extends ChannelEnd {
  /** Somebody has opened the other side since, or had done so before. */
  isMet = false;
}

/** A pipe that is opened by its name (fifo(7)): a program that opens one side waits for the other. */
export class NamedPipe {
  private readonly channel = new ByteChannel({ readers: 0, writers: 0 });
  private readonly ends = new Set<NamedEnd>();

  open(reads: boolean, writes: boolean): NamedEnd {
    const { channel } = this;
    if (channel.readers + channel.writers === 0) {
      channel.bytes.clear();
      channel.wasOpened = false;
    }
    if (reads) channel.readers++;
    if (writes) channel.writers++;
    channel.wasOpened ||= writes;
    const end = new NamedEnd(reads ? channel : null, writes ? channel : null);
    for (const other of this.ends) if (!other.isOpen) this.ends.delete(other);
    this.ends.add(end);
    if (channel.readers > 0 && channel.writers > 0) for (const each of this.ends) each.isMet = true;
    channel.changed('read');
    channel.changed('write');
    return end;
  }

  get isRead(): boolean {
    return this.channel.readers > 0;
  }
}
