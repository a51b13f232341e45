import { internals, type Untyped } from '../../realm/internals.ts';
import { callable, fileCall } from './call.ts';
import type { ProcessFiles } from './process-files.ts';

/** Makes the class of the native handles in `fs.promises`. */
export function fileHandleClass(files: ProcessFiles): Untyped {
  const { kUsePromises } = internals().binding('fs');
  const close = callable(
    files,
    fileCall('close', 1, 'fd', (fd) => files.close(fd)),
  );

  return class FileHandle {
    fd: number;
    onread?: Untyped;
    /** Position at which a stream of it reads next, and the bytes that are left. */
    private at: number | null;
    private left: number;

    constructor(fd: number, offset = -1, length = -1) {
      this.fd = fd;
      this.at = offset < 0 ? null : offset;
      this.left = length < 0 ? Number.POSITIVE_INFINITY : length;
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

    /** Reads the next bytes for a stream; none at its end. */
    readChunk(most: number): Uint8Array {
      const bytes = new Uint8Array(Math.min(most, this.left));
      const count = files.file(this.fd).read(bytes, this.at);
      if (this.at !== null) this.at += count;
      this.left -= count;
      return bytes.subarray(0, count);
    }

    getAsyncId(): number {
      return 0;
    }
  };
}
