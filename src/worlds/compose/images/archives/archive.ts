import { digestOf, digestOfStream } from '../digest.ts';
import type { PackedImage } from '../layers/unpack.ts';
import { ARCHITECTURE, chooseManifest, type Descriptor, readManifest } from '../manifest.ts';
import { type Blob, openBlob, readBlob } from './blob.ts';
import { type ArchivedFiles, openFiles } from './files.ts';

/** An image in an archive, with the names that it has there. */
export interface ArchivedImage extends PackedImage {
  readonly names: readonly string[];
}

/** An entry of the `manifest.json` of `docker save`. */
interface SavedImage {
  readonly Config: string;
  readonly RepoTags?: readonly string[] | null;
  readonly Layers: readonly string[];
}

/** Names that tools give to the images of an OCI layout. */
const NAMES = ['io.containerd.image.name', 'org.opencontainers.image.ref.name'] as const;

/**
 * Reads the images of an archive: of `docker save` or `podman save`, or in the layout of OCI, as a folder or a tar archive, which may be compressed.
 * A tar archive without either is taken for the files of a system, as `docker export` writes them. `scratch`: path for a file that holds it decompressed. Throws an `Error` for anything else.
 */
export async function readArchive(path: string, scratch: string): Promise<readonly ArchivedImage[]> {
  const files = await openFiles(path, scratch);
  const manifest = files.find('manifest.json');
  const saved: unknown = manifest && JSON.parse(readBlob(manifest).toString());
  // Web pages have a file of this name, too, and may lie in the root of a system.
  if (areSaved(saved))
    return saved.map(({ Config, RepoTags, Layers }) => ({
      names: RepoTags ?? [],
      config: readBlob(fileIn(files, Config)),
      layers: Layers.map((name) => fileIn(files, name)),
    }));
  const index = files.find('index.json');
  if (index === undefined && files.whole !== null) return [await imageOf(files.whole)];
  if (index === undefined)
    throw new Error(
      'it has neither manifest.json, as docker save writes it, nor index.json, as OCI layouts have it',
    );
  const list = readManifest(readBlob(index));
  if (!('manifests' in list)) throw new Error('its index.json names no images');
  // Those for several platforms stand under one name; a build may stand there once for each.
  const names = new Set(list.manifests.map((one) => JSON.stringify(namesOf(one))));
  return [...names].map((name) => {
    const manifests = list.manifests.filter((one) => JSON.stringify(namesOf(one)) === name);
    return { names: JSON.parse(name) as string[], ...imageIn(files, chooseManifest({ manifests })) };
  });
}

function areSaved(value: unknown): value is readonly SavedImage[] {
  return Array.isArray(value) && value.every((one) => one?.Config !== undefined && Array.isArray(one.Layers));
}

/** An image without settings, of the files of a system. */
async function imageOf(layer: Blob): Promise<ArchivedImage> {
  const rootfs = { type: 'layers', diff_ids: [await digestOfStream(openBlob(layer))] };
  const config = { architecture: ARCHITECTURE, os: 'linux', config: {}, rootfs };
  return { names: [], config: Buffer.from(JSON.stringify(config)), layers: [layer] };
}

function namesOf({ annotations = {} }: Descriptor): string[] {
  const [name] = NAMES.flatMap((key) => annotations[key] ?? []);
  // Many write the tag alone.
  return name !== undefined && /[/:]/.test(name) ? [name] : [];
}

function imageIn(files: ArchivedFiles, descriptor: Descriptor): PackedImage {
  const text = textOf(files, descriptor);
  const manifest = readManifest(text);
  if ('manifests' in manifest) return imageIn(files, chooseManifest(manifest));
  return {
    config: textOf(files, manifest.config),
    layers: manifest.layers.map(({ digest }) => fileIn(files, pathOf(digest))),
  };
}

function textOf(files: ArchivedFiles, { digest }: Descriptor): Buffer {
  const text = readBlob(fileIn(files, pathOf(digest)));
  if (digestOf(text) !== digest) throw new Error(`${pathOf(digest)} is damaged`);
  return text;
}

function pathOf(digest: string): string {
  return `blobs/${digest.replace(':', '/')}`;
}

function fileIn(files: ArchivedFiles, name: string) {
  const found = files.find(name);
  if (found === undefined) throw new Error(`${name} is missing in it`);
  return found;
}
