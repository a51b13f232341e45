import type { InputRequester } from '../../../core/world/program-input.ts';
import { ERRNO } from '../kernel/errno.ts';
import { ByteChannel, ChannelEnd } from './byte-channel.ts';

/** Interactive standard input. It requests more input whenever a program starts waiting for it. */
export class InteractiveInput extends ChannelEnd {
  private readonly channel: ByteChannel;
  private readonly requestInput: InputRequester;
  private isRequestPending = false;

  constructor(requestInput: InputRequester, channel = new ByteChannel()) {
    super(channel, null);
    this.channel = channel;
    this.requestInput = requestInput;
  }

  override read(limit: number): Uint8Array | number {
    const bytes = super.read(limit);
    if (bytes === ERRNO.EAGAIN) this.requestIfEmpty();
    return bytes;
  }

  override watch(listener: () => void): void {
    super.watch(listener);
    this.requestIfEmpty();
  }

  private requestIfEmpty(): void {
    const { channel } = this;
    if (this.isRequestPending || !channel.isEmpty || channel.writers === 0) return;
    this.isRequestPending = true;
    this.requestInput((bytesOrEof) => {
      this.isRequestPending = false;
      if (bytesOrEof !== null) channel.put(bytesOrEof);
      else {
        channel.writers = 0;
        channel.changed('read');
      }
    });
  }
}
