import type { Finding } from '../../local/doctor.ts';
import { ImageCache } from './cache.ts';
import { findEngine } from './engines/find-engine.ts';

/** Reports, for `momus doctor`, which container engine is available and how many images are cached. */
export async function imageSupport(): Promise<Finding[]> {
  const engine = await findEngine();
  const hasEngine = typeof engine !== 'string';
  const cache = new ImageCache();
  const { length: count } = cache.list();
  return [
    {
      what: 'containers',
      ok: hasEngine,
      isOptional: true,
      detail: hasEngine
        ? `${engine.client} ${engine.version}, for the images of compose files`
        : `images of compose files come from their registries; only build: needs an engine, and there is none (${engine}): ` +
          'apt-get install podman, or docker.io',
    },
    { what: 'images', ok: true, isOptional: true, detail: `${count} unpacked in ${cache.folder}` },
  ];
}
