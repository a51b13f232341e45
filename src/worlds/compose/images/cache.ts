import {
  chmodSync,
  closeSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { userCache } from '../../../core/runtime/cache-directory.ts';
import { removeFile, removeTree } from '../../../core/runtime/remove.ts';
import type { UsedImages } from '../../../core/spec/test-spec.ts';
import { lockFile } from '../../local/file-lock.ts';
import { loadLibc, loadSetAttribute } from '../../local/libc.ts';
import { isRootOnlyUser } from '../../local/users.ts';
import { type ImageConfig, type PackedImage, unpackImage } from './layers/unpack.ts';
import { canonicalName, parseReference } from './reference.ts';

/** Images and layers that no run has used for this long are deleted. */
const MAX_AGE_MS = 30 * 24 * 3600 * 1000;

/** Interval for retrying the cache's lock. */
const LOCK_RETRY_MS = 200;

/** An unpacked image, ready to be a host's root directory. */
export interface CachedImage {
  readonly root: string;
  readonly config: ImageConfig;
}

/** The image of a service, with its file owners and names. */
export interface ServiceImage extends CachedImage {
  /**
   * Path of a file that lists file owners as JSON Lines of `["/path", uid, gid]` or `["/path", uid, gid, mode]`.
   * Unlisted files belong to 0:0. Null if the files on the real disk have the correct owners.
   */
  readonly owners: string | null;
  /** The image name in the Compose file. */
  readonly name: string;
  /** An immutable reference: `postgres@sha256:...`, or the ID `sha256:...` if no registry has the image. */
  readonly reference: string;
}

/** Maps image names to references, as a run's spec records them. */
export function usedImages(images: Iterable<ServiceImage>): UsedImages {
  return Object.fromEntries([...images].map(({ name, reference }) => [name, reference]));
}

/** An image to unpack. `id` is its digest without `sha256:`. */
export interface NewImage {
  readonly id: string;
  /** The names that will refer to it. The first becomes the result's `name`. */
  readonly names: readonly string[];
  /** Fetches its configuration and layers. `scratch` is a directory for temporary files. */
  bring(scratch: string): Promise<PackedImage>;
}

/**
 * A directory of unpacked images, one subdirectory per ID. `names` maps image names to IDs, and `blobs` holds
 * downloaded layers. The directory can be copied to another machine.
 */
export class ImageCache {
  readonly folder: string;
  /** Whether this user can change file owners. If not, the owners are recorded in `owners.jsonl`. */
  private readonly canChown: boolean;

  constructor(folder = cacheFolder(), mayChown = canChown()) {
    this.folder = folder;
    this.canChown = mayChown;
  }

  /** Returns the image that a name last referred to, or undefined if it is not cached. */
  find(name: string): ServiceImage | undefined {
    const [, digest] = /^sha256:([0-9a-f]{64})$/.exec(name) ?? [];
    const id = digest ?? readIfExists(this.nameFile(name)) ?? new Map(this.names()).get(name);
    return id === undefined ? undefined : this.imageAt(id, name);
  }

  /** Lists all images with their names and last use, most recent first. */
  list(): readonly { readonly id: string; readonly names: readonly string[]; readonly used: string }[] {
    const names = this.names().filter(([name]) => !name.startsWith('sha256:'));
    return this.ids()
      .map((id) => ({
        id,
        names: names.filter(([, imageId]) => imageId === id).map(([name]) => name),
        used: statSync(join(this.folder, id)).mtime.toISOString(),
      }))
      .sort((a, b) => (a.used < b.used ? 1 : -1));
  }

  /** Unpacks an image, unless it is already cached. */
  async add(image: NewImage): Promise<ServiceImage> {
    if (existsSync(join(this.folder, image.id))) return this.recordNames(image);
    const [added] = await this.addAll(async () => [image]);
    return added!;
  }

  /** Unpacks the images that `find` returns. `find` receives a directory for temporary files. */
  async addAll(find: (scratch: string) => Promise<readonly NewImage[]>): Promise<readonly ServiceImage[]> {
    return this.withLock(async (scratch) => {
      const images = await find(scratch);
      for (const { id, bring } of images) {
        const folder = join(this.folder, id);
        // Another process may have unpacked it in the meantime.
        if (!existsSync(folder)) await this.unpack(await bring(scratch), join(scratch, 'image'), folder);
      }
      return images.map((image) => this.recordNames(image));
    });
  }

  private recordNames({ id, names }: NewImage): ServiceImage {
    for (const name of names)
      if (readIfExists(this.nameFile(name)) !== id) writeFileSync(this.nameFile(name), id);
    return this.imageAt(id, names[0] ?? `sha256:${id}`)!;
  }

  /** Returns the cache path of a layer, which need not exist. */
  blob(digest: string): string {
    const folder = join(this.folder, 'blobs');
    mkdirSync(folder, { recursive: true });
    return join(folder, digest.replace(':', '-'));
  }

  private async unpack(image: PackedImage, tempDirectory: string, folder: string): Promise<void> {
    mkdirSync(tempDirectory, { mode: 0o755 });
    const config = await unpackImage(image, join(tempDirectory, 'root'), {
      setAttribute: this.canChown ? loadSetAttribute() : null,
      owners: join(tempDirectory, 'owners.jsonl'),
    });
    writeFileSync(join(tempDirectory, 'config.json'), JSON.stringify(config));
    renameSync(tempDirectory, folder);
  }

  private imageAt(id: string, name: string): ServiceImage | undefined {
    const folder = join(this.folder, id);
    const text = readIfExists(join(folder, 'config.json'));
    if (text === undefined) return undefined;
    touch(folder);
    const owners = join(folder, 'owners.jsonl');
    return {
      name,
      root: join(folder, 'root'),
      config: JSON.parse(text) as ImageConfig,
      owners: existsSync(owners) ? owners : null,
      reference: this.referenceOf(name, id),
    };
  }

  /** Returns `repository@digest` if the cache knows the image under that name, or else the image ID. */
  private referenceOf(name: string, id: string): string {
    if (name.includes('@') || name.startsWith('sha256:')) return name;
    const { short } = parseReference(name);
    const [digestName] =
      this.names().find(([otherName, imageId]) => otherName.startsWith(`${short}@`) && imageId === id) ?? [];
    return digestName ?? `sha256:${id}`;
  }

  /**
   * Lists all names with their IDs. Early releases stored names as written in Compose files, without normalizing them.
   */
  private names(): (readonly [name: string, id: string])[] {
    const folder = join(this.folder, 'names');
    if (!existsSync(folder)) return [];
    return readdirSync(folder).flatMap((name) => {
      const id = readIfExists(join(folder, name));
      return id ? [[decodeURIComponent(name), id] as const] : [];
    });
  }

  private ids(): string[] {
    return existsSync(this.folder)
      ? readdirSync(this.folder).filter((name) => /^[0-9a-f]{64}$/.test(name))
      : [];
  }

  private nameFile(name: string): string {
    return join(this.folder, 'names', encodeURIComponent(canonicalName(name)));
  }

  /**
   * Runs `run` under the cache's lock, with a fresh scratch directory that is removed afterwards. The kernel releases
   * the lock of a killed process, so any leftover scratch files can safely be deleted.
   */
  private async withLock<T>(run: (scratch: string) => Promise<T>): Promise<T> {
    mkdirSync(join(this.folder, 'names'), { recursive: true });
    // Keep other users out, because images contain setuid programs.
    if (this.canChown) chmodSync(this.folder, 0o700);
    const libc = await loadLibc();
    const file = join(this.folder, 'lock');
    let lock = lockFile(file, 'wx', libc);
    while (lock === null) {
      lock = lockFile(file, 'r', libc) ?? lockFile(file, 'wx', libc);
      if (lock === null) await setTimeout(LOCK_RETRY_MS);
    }
    const scratch = join(this.folder, 'unfinished');
    try {
      removeTree(scratch);
      this.evictUnused(scratch);
      mkdirSync(scratch);
      return await run(scratch);
    } finally {
      removeTree(scratch);
      closeSync(lock);
    }
  }

  private evictUnused(scratch: string): void {
    const isOld = (path: string) => Date.now() - statSync(path).mtimeMs > MAX_AGE_MS;
    const images = this.ids().map((id) => join(this.folder, id));
    const blobs = join(this.folder, 'blobs');
    const layers = existsSync(blobs) ? readdirSync(blobs).map((name) => join(blobs, name)) : [];
    for (const path of [...images, ...layers].filter(isOld)) {
      // Move it away first. After a kill, a half-deleted image would be mistaken for a complete one.
      renameSync(path, scratch);
      removeTree(scratch);
    }
    for (const [name, id] of this.names())
      if (!existsSync(join(this.folder, id)))
        removeFile(join(this.folder, 'names', encodeURIComponent(name)));
  }
}

/** Marks a cache entry as used. */
export function touch(path: string): void {
  const now = new Date();
  try {
    utimesSync(path, now, now);
  } catch {
    // The cache may be mounted read-only, in which case nothing is evicted either.
  }
}

/** Returns the cache directory: machine-wide for root, and under the home directory for other users. */
export function cacheFolder(): string {
  if (canChown()) return '/var/cache/momus/images';
  return userCache('images');
}

/** Whether this process can change file owners. */
function canChown(): boolean {
  return process.getuid?.() === 0 && process.platform === 'linux' && !isRootOnlyUser();
}

function readIfExists(file: string): string | undefined {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return undefined;
  }
}
