import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { readArchive } from './archives/archive.ts';
import type { ImageCache, ServiceImage } from './cache.ts';

/**
 * Adds the container images in the archive at `path`, such as the output of `docker save`, to the image cache. If
 * `name` is given, it replaces the names of the archive's only image. Rejects with a `UsageError` if the file is not
 * an image archive.
 */
export async function loadImages(
  cache: ImageCache,
  path: string,
  name?: string,
): Promise<readonly ServiceImage[]> {
  try {
    return await cache.addAll(async (tempDirectory) => {
      const images = await readArchive(path, join(tempDirectory, 'decompressed.tar'));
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
        // `bring` is the callback through which the cache fetches the image.
        return { id, names, bring: async () => image };
      });
    });
  } catch (cause) {
    if (cause instanceof UsageError) throw cause;
    throw new UsageError(`${path}: can't be loaded: ${(cause as Error).message}`, { cause });
  }
}
