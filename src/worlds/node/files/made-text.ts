import type { FileContent } from './inode.ts';
import { Pages } from './pages.ts';

/** A text that the machine makes up anew for each reader, until a program writes to the file. */
export class MadeText implements FileContent {
  private readonly make: () => string;
  private written: Pages | null = null;

  constructor(make: () => string) {
    this.make = make;
  }

  get isOwn(): boolean {
    return this.written !== null;
  }

  get size(): number {
    return this.shown.size;
  }

  read(out: Uint8Array, at: number): number {
    return this.shown.read(out, at);
  }

  copy(at: number, length: number): Uint8Array {
    return this.shown.copy(at, length);
  }

  write(bytes: Uint8Array, at: number): void {
    this.written ??= this.shown;
    this.written.write(bytes, at);
  }

  resize(size: number): () => void {
    this.written ??= this.shown;
    return this.written.resize(size);
  }

  private get shown(): Pages {
    if (this.written !== null) return this.written;
    const bytes = Buffer.from(this.make());
    return new Pages(() => bytes, bytes.length);
  }
}
