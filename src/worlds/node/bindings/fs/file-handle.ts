import { internals, type Untyped } from '../../realm/internals.ts';
import { callable, fileCall } from './call.ts';
import type { ProcessFiles } from './process-files.ts';

/** Creates the native handle class behind `fs.promises` file handles. */
export function fileHandleClass(files: ProcessFiles): Untyped {
  const { kUsePromises } = internals().binding('fs');
  const close = callable(
    files,
    fileCall('close', 1, 'fd', (fd) => files.close(fd)),
  );

  return class FileHandle {
    fd: number;
    onread?: Untyped;
    /** The next read position when the file is streamed, and the number of bytes remaining. */
    private position: number | null;
    private remaining: number;

    constructor(fd: number, offset = -1, length = -1) {
      this.fd = fd;
      this.position = offset < 0 ? null : offset;
      this.remaining = length < 0 ? Number.POSITIVE_INFINITY : length;
      files.owner.async.captured(this);
    }

    close(): unknown {
      return close(this.releaseFD(), kUsePromises);
    }

    closeSync(): void {
      close(this.releaseFD());
    }

    releaseFD(): number {
      const { fd } = this;
      this.fd = -1;
      return fd;
    }

    /** Reads the next chunk for a stream. Returns an empty array at the end. */
    readChunk(maxBytes: number): Uint8Array {
      const bytes = new Uint8Array(Math.min(maxBytes, this.remaining));
      const count = files.file(this.fd).read(bytes, this.position);
      if (this.position !== null) this.position += count;
      this.remaining -= count;
      return bytes.subarray(0, count);
    }

    getAsyncId(): number {
      return 0;
    }
  };
}
