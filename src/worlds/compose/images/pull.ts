import { createReadStream, renameSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { type ImageCache, type ServiceImage, touch } from './cache.ts';
import { digestOfStream } from './digest.ts';
import { chooseManifest, type Descriptor, type Manifest, readManifest } from './manifest.ts';
import { type ImageReference, parseReference } from './reference.ts';
import { mirrorsOf } from './registry/addresses.ts';
import { Repository } from './registry/registry.ts';
import { RegistryError } from './registry/registry-error.ts';

/** How deep image indexes may be nested. */
const MAX_DEPTH = 8;

/**
 * Pulls an image from its registry and unpacks it, reusing cached layers. Rejects with a `RegistryError`, or an `Error`
 * if the image cannot be unpacked.
 */
export async function pullImage(cache: ImageCache, name: string): Promise<ServiceImage> {
  const reference = parseReference(name);
  const failures: string[] = [];
  for (const mirror of [...mirrorsOf(reference.registry), undefined]) {
    const repository = new Repository(reference, mirror);
    try {
      return await pullFrom(repository, cache, name);
    } catch (error) {
      if (!(error instanceof RegistryError)) throw error;
      failures.push(error.message);
    } finally {
      await repository.close();
    }
  }
  throw new RegistryError(failures.join('\n'));
}

async function pullFrom(repository: Repository, cache: ImageCache, name: string): Promise<ServiceImage> {
  const reference = parseReference(name);
  const { digest, manifest } = await findManifest(repository, reference);
  const { config, layers } = manifest;
  return cache.add({
    id: config.digest.slice('sha256:'.length),
    names: [...new Set([name, `${reference.short}@${digest}`])],
    async bring(scratch) {
      const files = [];
      for (const layer of layers) {
        const file = cache.blob(layer.digest);
        if (await isIntact(file, layer)) touch(file);
        else {
          const partialFile = join(scratch, 'layer');
          await repository.download(layer, partialFile);
          renameSync(partialFile, file);
        }
        files.push({ file, at: 0, size: layer.size });
      }
      return { config: await repository.text(config), layers: files };
    },
  });
}

/** Whether a cached layer is intact. A power loss of this machine may have corrupted it. */
async function isIntact(file: string, { digest, size }: Descriptor): Promise<boolean> {
  if (statSync(file, { throwIfNoEntry: false })?.size !== size) return false;
  return (await digestOfStream(createReadStream(file))) === digest;
}

/**
 * Returns the manifest for this machine, and the digest that the name resolves to, which may belong to a multi-platform
 * index.
 */
async function findManifest(
  repository: Repository,
  { tag, digest }: ImageReference,
): Promise<{ readonly digest: string; readonly manifest: Manifest }> {
  const first = await repository.manifest(digest ?? tag!);
  let manifest = readManifest(first.text);
  for (let depth = 0; 'manifests' in manifest; depth++) {
    if (depth === MAX_DEPTH) throw new Error(`its indexes are nested more than ${MAX_DEPTH} deep`);
    manifest = readManifest((await repository.manifest(chooseManifest(manifest).digest)).text);
  }
  return { digest: first.digest, manifest };
}
