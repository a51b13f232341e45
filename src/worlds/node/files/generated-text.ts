import type { FileContent } from './inode.ts';
import { Pages } from './pages.ts';

/** The content of a synthetic file, regenerated on every access until a program writes to the file. */
export class GeneratedText implements FileContent {
  private readonly generate: () => string;
  private written: Pages | null = null;

  constructor(generate: () => string) {
    this.generate = generate;
  }

  get isOwn(): boolean {
    return this.written !== null;
  }

  get size(): number {
    return this.current.size;
  }

  read(out: Uint8Array, at: number): number {
    return this.current.read(out, at);
  }

  copy(at: number, length: number): Uint8Array {
    return this.current.copy(at, length);
  }

  write(bytes: Uint8Array, at: number): void {
    this.written ??= this.current;
    this.written.write(bytes, at);
  }

  resize(size: number): () => void {
    this.written ??= this.current;
    return this.written.resize(size);
  }

  private get current(): Pages {
    if (this.written !== null) return this.written;
    const bytes = Buffer.from(this.generate());
    return new Pages(() => bytes, bytes.length);
  }
}
