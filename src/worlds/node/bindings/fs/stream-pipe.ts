import { FileError } from '../../files/file-error.ts';
import { type Binding, internals, type Untyped } from '../../realm/internals.ts';
import { errnoOf } from '../errno.ts';
import type { Owner } from '../owner.ts';
import { withOverrides } from '../pass-through.ts';
import { filesOf } from './process-files.ts';
import type { Outcome } from './thread-pool.ts';

const CHUNK_BYTES = 65_536;

/** `internalBinding('stream_pipe')`: sends a file through a native stream, for http2's `respondWithFile`. */
export function streamPipe(owner: Owner, real: Binding): Binding {
  const { WriteWrap, ShutdownWrap, kLastWriteWasAsync, kReadBytesOrError, streamBaseState } =
    internals().binding('stream_wrap');
  const files = filesOf(owner);

  class StreamPipe {
    onunpipe?: () => void;
    readonly source: Untyped;
    readonly sink: Untyped;
    private isUnpiped = false;

    constructor(source: Untyped, sink: Untyped) {
      this.source = source;
      this.sink = sink;
      owner.async.captured(this);
    }

    start(): void {
      files.pool.run(
        files.here(() => this.source.readChunk(CHUNK_BYTES)),
        (outcome) => owner.async.as(this, () => this.forward(outcome)),
      );
    }

    unpipe(): void {
      if (this.isUnpiped) return;
      this.isUnpiped = true;
      this.onunpipe?.();
    }

    isClosed(): boolean {
      return this.isUnpiped;
    }

    pendingWrites(): number {
      return 0;
    }

    private forward(outcome: Outcome): void {
      if (this.isUnpiped) return;
      if ('error' in outcome) {
        if (!(outcome.error instanceof FileError)) throw outcome.error;
        // Node's library reads the source's error from this shared array.
        streamBaseState[kReadBytesOrError] = errnoOf(outcome.error.code);
        this.source.onread?.();
      }
      const bytes = 'value' in outcome ? (outcome.value as Uint8Array) : null;
      if (bytes === null || bytes.length === 0) {
        this.sink.shutdown(new ShutdownWrap());
        this.unpipe();
        return;
      }
      const request = new WriteWrap();
      request.oncomplete = (status: number) => (status < 0 ? this.unpipe() : this.start());
      const status = this.sink.writeBuffer(request, bytes);
      if (status !== 0) this.unpipe();
      else if (!streamBaseState[kLastWriteWasAsync]) this.start();
    }
  }

  return withOverrides(real, { StreamPipe });
}
