import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { readArchive } from './archives/archive.ts';
import type { ImageCache, ServiceImage } from './cache.ts';

/**
 * Unpacks the images of an archive under their own names, or under `name`. Rejects with a `UsageError` if it is not an
 * image archive.
 */
export async function loadImages(
  cache: ImageCache,
  path: string,
  name?: string,
): Promise<readonly ServiceImage[]> {
  try {
    return await cache.addAll(async (scratch) => {
      const images = await readArchive(path, join(scratch, 'decompressed.tar'));
      if (name !== undefined && images.length !== 1)
        throw new UsageError(`${path}: has ${images.length} images, but --name applies to only one`);
      return images.map((image) => {
        // Podman prefixes the images that it builds with `localhost/`.
        const names =
          name === undefined ? image.names.map((fullName) => fullName.replace(/^localhost\//, '')) : [name];
        if (names.length === 0)
          throw new UsageError(
            `${path}: an image in it has no name; use --name to set the name that compose files use`,
          );
        const id = createHash('sha256').update(image.config).digest('hex');
        return { id, names, bring: async () => image };
      });
    });
  } catch (cause) {
    if (cause instanceof UsageError) throw cause;
    throw new UsageError(`${path}: can't be loaded: ${(cause as Error).message}`, { cause });
  }
}
