import type { AskForInput } from '../../../core/world/program-input.ts';
import { ERRNO } from '../kernel/errno.ts';
import { ByteChannel, ChannelEnd } from './byte-channel.ts';

/** Interactive standard input. It requests more input whenever a program starts waiting for it. */
export class AskedInput extends ChannelEnd {
  private readonly channel: ByteChannel;
  private readonly ask: AskForInput;
  private isAsked = false;

  constructor(ask: AskForInput, channel = new ByteChannel()) {
    super(channel, null);
    this.channel = channel;
    this.ask = ask;
  }

  override read(limit: number): Uint8Array | number {
    const bytes = super.read(limit);
    if (bytes === ERRNO.EAGAIN) this.want();
    return bytes;
  }

  override watch(listener: () => void): void {
    super.watch(listener);
    this.want();
  }

  private want(): void {
    const { channel } = this;
    if (this.isAsked || !channel.isEmpty || channel.writers === 0) return;
    this.isAsked = true;
    this.ask((more) => {
      this.isAsked = false;
      if (more !== null) channel.put(more);
      else {
        channel.writers = 0;
        channel.changed('read');
      }
    });
  }
}
