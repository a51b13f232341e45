import { join } from 'node:path';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { readArchive } from './archives/archive.ts';
import type { ImageCache, ServiceImage } from './cache.ts';
import { type Engine, EngineError, type EngineImage } from './engines/engine.ts';
import { isSameRepository, parseReference } from './reference.ts';

/** Finds images: first in the container engine, if there is one, then in Momus's cache, and then in registries. */
export class ImageFinder {
  private readonly cache: ImageCache;
  private readonly engine: Engine | null;
  private readonly note: (text: string) => void;

  constructor(cache: ImageCache, engine: Engine | null, note: (text: string) => void = () => {}) {
    this.cache = cache;
    this.engine = engine;
    this.note = note;
  }

  /** Resolves an image name, pulling the image if needed. Rejects with the reason if it is not available. */
  async find(name: string): Promise<ServiceImage> {
    return (await this.findLocally(name)) ?? this.pull(name);
  }

  /** Like `find`, but returns undefined instead of pulling. */
  async findLocally(name: string): Promise<ServiceImage | undefined> {
    const { cache, engine } = this;
    const engineImage = await engine?.find(name);
    if (engineImage !== undefined) return this.unpack(engineImage);
    const cached = cache.find(name);
    if (cached !== undefined && engine !== null)
      this.note(`${engine.client} has no image ${name}; using the image cached by Momus`);
    return cached;
  }

  /** Finds an image by an immutable reference (a digest or an ID). */
  async findExactly(reference: string): Promise<ServiceImage> {
    const cached = this.cache.find(reference);
    if (cached !== undefined) return cached;
    const engineImage = await this.engine?.find(reference);
    if (engineImage !== undefined) return this.unpack(engineImage);
    if (!reference.includes('@')) throw new EngineError('no registry has it, so build it or load it again');
    return this.pull(reference);
  }

  /** Pulls the current image for a name, even if one is cached. */
  async pull(name: string): Promise<ServiceImage> {
    if (process.env.MOMUS_PULL === 'never')
      throw new UsageError(
        'MOMUS_PULL=never forbids pulling the image; momus images load FILE loads it from an archive',
      );
    // Imported lazily: the HTTP client is slow to load, and most commands pull nothing.
    if (this.engine === null) return (await import('./pull.ts')).pullImage(this.cache, name);
    await this.engine.pull(name);
    const engineImage = await this.engine.find(name);
    if (engineImage === undefined)
      throw new EngineError(`${this.engine.client} pulled it, but the image is still missing`);
    return this.unpack(engineImage);
  }

  private unpack(engineImage: EngineImage): Promise<ServiceImage> {
    const { id, name, digests } = engineImage;
    return this.cache.add({
      id,
      names: [name, ...digestsOf(name, digests)],
      bring: async (scratch) => {
        const file = join(scratch, 'image.tar');
        await this.engine!.save(engineImage, file);
        const [image] = await readArchive(file, join(scratch, 'decompressed.tar'));
        if (image === undefined) throw new EngineError('the engine has saved no image');
        return image;
      },
    });
  }
}

/** Selects the registry digests that belong to the repository of `name`. An image can be in several repositories. */
function digestsOf(name: string, digests: readonly string[]): string[] {
  if (name.startsWith('sha256:')) return [];
  const requested = parseReference(name);
  return digests
    .map(parseReference)
    .filter((reference) => isSameRepository(reference, requested))
    .map(({ digest }) => `${requested.short}@${digest}`);
}
