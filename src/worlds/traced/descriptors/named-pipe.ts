import { ByteChannel, ChannelEnd } from './byte-channel.ts';

/** An open end of a FIFO. */
export class NamedEnd extends ChannelEnd {
  /** Whether the other side has been open at any time since this end was opened. */
  hasPeerOpened = false;
}

/** A FIFO (fifo(7)). A blocking open of one side waits for the other side. */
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
    if (channel.readers > 0 && channel.writers > 0) for (const each of this.ends) each.hasPeerOpened = true;
    channel.changed('read');
    channel.changed('write');
    return end;
  }

  get isRead(): boolean {
    return this.channel.readers > 0;
  }
}
