import { digestOf, digestOfStream } from '../digest.ts';
import type { PackedImage } from '../layers/unpack.ts';
import { ARCHITECTURE, chooseManifest, type Descriptor, readManifest } from '../manifest.ts';
import { type Blob, openBlob, readBlob } from './blob.ts';
import { type ArchivedFiles, openFiles } from './files.ts';

/** An image in an archive, with the names that the archive gives it. */
export interface ArchivedImage extends PackedImage {
  readonly names: readonly string[];
}

/** An entry of the `manifest.json` of `docker save`. */
interface SavedImage {
  readonly Config: string;
  readonly RepoTags?: readonly string[] | null;
  readonly Layers: readonly string[];
}

/** The annotations in which tools store the image names of an OCI layout. */
const NAME_ANNOTATIONS = ['io.containerd.image.name', 'org.opencontainers.image.ref.name'] as const;

/**
 * Reads the images in a directory or a tar archive, which may be compressed. It accepts the formats of `docker save`
 * and `podman save`, and the OCI layout. Any other tar archive is treated as a root file system, as `docker export`
 * writes it. `scratch` is a path for the decompressed archive. Throws for anything else.
 */
export async function readArchive(path: string, scratch: string): Promise<readonly ArchivedImage[]> {
  const files = await openFiles(path, scratch);
  const manifest = files.find('manifest.json');
  const saved: unknown = manifest && JSON.parse(readBlob(manifest).toString());
  // Check the shape, because a root file system may contain a web app's manifest.json.
  if (isDockerSaveManifest(saved))
    return saved.map(({ Config, RepoTags, Layers }) => ({
      names: RepoTags ?? [],
      config: readBlob(fileIn(files, Config)),
      layers: Layers.map((name) => fileIn(files, name)),
    }));
  const index = files.find('index.json');
  if (index === undefined && files.whole !== null) return [await imageFromRootfs(files.whole)];
  if (index === undefined)
    throw new Error('it has neither manifest.json (docker save) nor index.json (OCI layout)');
  const list = readManifest(readBlob(index));
  if (!('manifests' in list)) throw new Error('its index.json names no images');
  // Group by name: a multi-platform image may be listed once per platform.
  const names = new Set(list.manifests.map((entry) => JSON.stringify(namesOf(entry))));
  return [...names].map((name) => {
    const manifests = list.manifests.filter((entry) => JSON.stringify(namesOf(entry)) === name);
    return { names: JSON.parse(name) as string[], ...imageIn(files, chooseManifest({ manifests })) };
  });
}

function isDockerSaveManifest(value: unknown): value is readonly SavedImage[] {
  return (
    Array.isArray(value) && value.every((entry) => entry?.Config !== undefined && Array.isArray(entry.Layers))
  );
}

/** Wraps a root file system as an image with an empty configuration. */
async function imageFromRootfs(layer: Blob): Promise<ArchivedImage> {
  const rootfs = { type: 'layers', diff_ids: [await digestOfStream(openBlob(layer))] };
  const config = { architecture: ARCHITECTURE, os: 'linux', config: {}, rootfs };
  return { names: [], config: Buffer.from(JSON.stringify(config)), layers: [layer] };
}

function namesOf({ annotations = {} }: Descriptor): string[] {
  const [name] = NAME_ANNOTATIONS.flatMap((key) => annotations[key] ?? []);
  // Many tools store only the tag, which is not a usable name.
  return name !== undefined && /[/:]/.test(name) ? [name] : [];
}

function imageIn(files: ArchivedFiles, descriptor: Descriptor): PackedImage {
  const text = readVerified(files, descriptor);
  const manifest = readManifest(text);
  if ('manifests' in manifest) return imageIn(files, chooseManifest(manifest));
  return {
    config: readVerified(files, manifest.config),
    layers: manifest.layers.map(({ digest }) => fileIn(files, pathOf(digest))),
  };
}

function readVerified(files: ArchivedFiles, { digest }: Descriptor): Buffer {
  const text = readBlob(fileIn(files, pathOf(digest)));
  if (digestOf(text) !== digest) throw new Error(`${pathOf(digest)} is damaged`);
  return text;
}

function pathOf(digest: string): string {
  return `blobs/${digest.replace(':', '/')}`;
}

function fileIn(files: ArchivedFiles, name: string) {
  const found = files.find(name);
  if (found === undefined) throw new Error(`${name} is missing from the archive`);
  return found;
}
