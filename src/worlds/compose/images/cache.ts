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
import { homedir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { removeFile, removeTree } from '../../../core/runtime/remove.ts';
import type { UsedImages } from '../../../core/spec/test-spec.ts';
import { lockFile } from '../../local/file-lock.ts';
import { loadLibc, loadSetAttribute } from '../../local/libc.ts';
import { isRootAlone } from '../../local/users.ts';
import { type ImageConfig, type PackedImage, unpackImage } from './layers/unpack.ts';
import { keptName, parseReference } from './reference.ts';

/** Images and layers that no run has used for so long are thrown away, ms. */
const KEPT_FOR = 30 * 24 * 3600 * 1000;

/** Pause between two looks at a lock, ms. */
const LOOKS_EVERY = 200;

/** An image that is ready to be the root of a host. */
export interface CachedImage {
  readonly root: string;
  readonly config: ImageConfig;
}

/** The image of a service: its files with their owners, and its names. */
export interface ServiceImage extends CachedImage {
  /**
   * List of the owners of its files, JSON Lines of `["/path", uid, gid]` or `["/path", uid, gid, mode]`; what is missing belongs to 0:0. null: the
   * real disk has the owners.
   */
  readonly owners: string | null;
  /** The name by which the compose file calls it. */
  readonly name: string;
  /** The image as Docker refers to it: `postgres@sha256:...`, or `sha256:...`, its id, where no registry has it. */
  readonly reference: string;
}

/** Gives the images of services as the spec of a run names them. */
export function usedImages(images: Iterable<ServiceImage>): UsedImages {
  return Object.fromEntries([...images].map(({ name, reference }) => [name, reference]));
}

/** An image that is to be unpacked, by its digest without `sha256:`. */
export interface NewImage {
  readonly id: string;
  /** All names that stand for it from now on; the first is that of the answer. */
  readonly names: readonly string[];
  /** Gets its parts; the folder is for what is needed only until they are unpacked. */
  bring(scratch: string): Promise<PackedImage>;
}

/**
 * Unpacked images in one folder, by their ids, with the names that stand for them in `names`, and the layers that registries have sent in `blobs`. It can be
 * copied to another machine.
 */
export class ImageCache {
  readonly folder: string;
  /** Whether this user can give files to others; else their owners go to a list. */
  private readonly ownsAll: boolean;

  constructor(folder = cacheFolder(), isAll = ownsAll()) {
    this.folder = folder;
    this.ownsAll = isAll;
  }

  /** The image for which a name stood last; undefined: none, or it is gone. */
  find(name: string): ServiceImage | undefined {
    const [, digest] = /^sha256:([0-9a-f]{64})$/.exec(name) ?? [];
    const id = digest ?? textIn(this.nameFile(name)) ?? new Map(this.names()).get(name);
    return id === undefined ? undefined : this.imageAt(id, name);
  }

  /** All images, the last used first, with the names that stand for them and the date of their last use. */
  list(): readonly { readonly id: string; readonly names: readonly string[]; readonly used: string }[] {
    const names = this.names().filter(([name]) => !name.startsWith('sha256:'));
    return this.ids()
      .map((id) => ({
        id,
        names: names.filter(([, its]) => its === id).map(([name]) => name),
        used: statSync(join(this.folder, id)).mtime.toISOString(),
      }))
      .sort((a, b) => (a.used < b.used ? 1 : -1));
  }

  /** Unpacks an image, unless that was done before. */
  async add(image: NewImage): Promise<ServiceImage> {
    if (existsSync(join(this.folder, image.id))) return this.named(image);
    const [added] = await this.addAll(async () => [image]);
    return added!;
  }

  /** Unpacks the images that `find` finds; it gets a folder for what is needed only until then. */
  async addAll(find: (scratch: string) => Promise<readonly NewImage[]>): Promise<readonly ServiceImage[]> {
    return this.alone(async (scratch) => {
      const images = await find(scratch);
      for (const { id, bring } of images) {
        const folder = join(this.folder, id);
        // Another process may have done it meanwhile.
        if (!existsSync(folder)) await this.unpack(await bring(scratch), join(scratch, 'image'), folder);
      }
      return images.map((image) => this.named(image));
    });
  }

  private named({ id, names }: NewImage): ServiceImage {
    for (const name of names) if (textIn(this.nameFile(name)) !== id) writeFileSync(this.nameFile(name), id);
    return this.imageAt(id, names[0] ?? `sha256:${id}`)!;
  }

  /** File of a layer, whether it is there or not. */
  blob(digest: string): string {
    const folder = join(this.folder, 'blobs');
    mkdirSync(folder, { recursive: true });
    return join(folder, digest.replace(':', '-'));
  }

  private async unpack(image: PackedImage, draft: string, folder: string): Promise<void> {
    mkdirSync(draft, { mode: 0o755 });
    const config = await unpackImage(image, join(draft, 'root'), {
      setAttribute: this.ownsAll ? loadSetAttribute() : null,
      owners: join(draft, 'owners.jsonl'),
    });
    writeFileSync(join(draft, 'config.json'), JSON.stringify(config));
    renameSync(draft, folder);
  }

  private imageAt(id: string, name: string): ServiceImage | undefined {
    const folder = join(this.folder, id);
    const text = textIn(join(folder, 'config.json'));
    if (text === undefined) return undefined;
    touch(folder);
    const owners = join(folder, 'owners.jsonl');
    return {
      ...{ name, root: join(folder, 'root'), config: JSON.parse(text) as ImageConfig },
      owners: existsSync(owners) ? owners : null,
      reference: this.referenceOf(name, id),
    };
  }

  /** The digest under which a registry has an image, which is one of its names; else its id. */
  private referenceOf(name: string, id: string): string {
    if (name.includes('@') || name.startsWith('sha256:')) return name;
    const { short } = parseReference(name);
    const [known] = this.names().find(([one, its]) => one.startsWith(`${short}@`) && its === id) ?? [];
    return known ?? `sha256:${id}`;
  }

  /** All names with the ids for which they stand; the first releases kept them as compose files have them. */
  private names(): (readonly [name: string, id: string])[] {
    const folder = join(this.folder, 'names');
    if (!existsSync(folder)) return [];
    return readdirSync(folder).flatMap((name) => {
      const id = textIn(join(folder, name));
      return id ? [[decodeURIComponent(name), id] as const] : [];
    });
  }

  private ids(): string[] {
    return existsSync(this.folder)
      ? readdirSync(this.folder).filter((name) => /^[0-9a-f]{64}$/.test(name))
      : [];
  }

  private nameFile(name: string): string {
    return join(this.folder, 'names', encodeURIComponent(keptName(name)));
  }

  /**
   * Runs something while no other process brings images, with a new folder that is gone afterwards. The kernel frees the lock of a process that was
   * killed, so what lies there then is nobody's.
   */
  private async alone<T>(run: (scratch: string) => Promise<T>): Promise<T> {
    mkdirSync(join(this.folder, 'names'), { recursive: true });
    // Images have programs that run as root, whatever user starts them (setuid).
    if (this.ownsAll) chmodSync(this.folder, 0o700);
    const libc = await loadLibc();
    const file = join(this.folder, 'lock');
    let lock = lockFile(file, 'wx', libc);
    while (lock === null) {
      lock = lockFile(file, 'r', libc) ?? lockFile(file, 'wx', libc);
      if (lock === null) await setTimeout(LOOKS_EVERY);
    }
    const scratch = join(this.folder, 'unfinished');
    try {
      removeTree(scratch);
      this.discardOld(scratch);
      mkdirSync(scratch);
      return await run(scratch);
    } finally {
      removeTree(scratch);
      closeSync(lock);
    }
  }

  private discardOld(scratch: string): void {
    const isOld = (path: string) => Date.now() - statSync(path).mtimeMs > KEPT_FOR;
    const images = this.ids().map((id) => join(this.folder, id));
    const blobs = join(this.folder, 'blobs');
    const layers = existsSync(blobs) ? readdirSync(blobs).map((name) => join(blobs, name)) : [];
    for (const path of [...images, ...layers].filter(isOld)) {
      // In its own place half an image would count as all of it after a kill.
      renameSync(path, scratch);
      removeTree(scratch);
    }
    for (const [name, id] of this.names())
      if (!existsSync(join(this.folder, id)))
        removeFile(join(this.folder, 'names', encodeURIComponent(name)));
  }
}

/** Notes that something was used. */
export function touch(path: string): void {
  const now = new Date();
  try {
    utimesSync(path, now, now);
  } catch {
    // Nothing can be thrown away there, either: the folder may be mounted to be read only.
  }
}

/** Root has one folder for the whole machine, others one at home. */
export function cacheFolder(): string {
  if (ownsAll()) return '/var/cache/momus/images';
  return join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'momus/images');
}

/** Whether this process can give files to others. */
function ownsAll(): boolean {
  return process.getuid?.() === 0 && process.platform === 'linux' && !isRootAlone();
}

function textIn(file: string): string | undefined {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return undefined;
  }
}
