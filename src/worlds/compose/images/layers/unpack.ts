import { createHash } from 'node:crypto';
import { type Blob, limitBytes, openBlob } from '../archives/blob.ts';
import { ImageFolder, type SetAttribute } from './image-folder.ts';

/** An image as it is kept and sent: its layers are archives. */
export interface PackedImage {
  /** JSON (OCI image specification, config). */
  readonly config: Buffer;
  readonly layers: readonly Blob[];
}

/** Settings that an image has for the containers made of it. */
export interface ImageConfig {
  readonly Entrypoint?: readonly string[] | null;
  readonly Cmd?: readonly string[] | null;
  readonly Env?: readonly string[] | null;
  readonly User?: string;
  readonly WorkingDir?: string;
  readonly Volumes?: Readonly<Record<string, unknown>> | null;
  readonly ExposedPorts?: Readonly<Record<string, unknown>> | null;
  readonly Shell?: readonly string[] | null;
  readonly Healthcheck?: {
    readonly Test?: readonly string[] | null;
    /** Times are in ns. Zero stands for the default. */
    readonly Timeout?: number;
    readonly Interval?: number;
    readonly StartPeriod?: number;
    readonly StartInterval?: number;
    readonly Retries?: number;
  } | null;
  readonly StopSignal?: string;
}

export interface UnpackOptions {
  /** null: an ordinary user unpacks it, who can't have files of others. */
  readonly setAttribute: SetAttribute | null;
  /** File for the list of owners, where the disk doesn't have them. */
  readonly owners: string;
  /** Most that it may unpack to; default: 64 GiB. */
  readonly mostBytes?: number;
}

/** Unpacks an image into a new folder, checks the digests of its layers, and returns its settings. Throws an `Error` for what can't be unpacked. */
export async function unpackImage(
  { config, layers }: PackedImage,
  root: string,
  { setAttribute, owners, mostBytes }: UnpackOptions,
): Promise<ImageConfig> {
  const { config: settings, rootfs } = JSON.parse(config.toString()) as {
    readonly config?: ImageConfig | null;
    readonly rootfs?: { readonly diff_ids?: readonly string[] };
  };
  const digests = rootfs?.diff_ids ?? [];
  if (digests.length !== layers.length)
    throw new Error(`it has ${layers.length} layers, and its settings name ${digests.length}`);
  const folder = new ImageFolder(root, setAttribute);
  const limited = limitBytes(mostBytes);
  for (const [i, layer] of layers.entries()) {
    const hash = createHash('sha256');
    const read = async function* () {
      for await (const part of limited(openBlob(layer))) {
        hash.update(part);
        yield part;
      }
    };
    await folder.apply(read());
    const digest = `sha256:${hash.digest('hex')}`;
    if (digest !== digests[i])
      throw new Error(`layer ${i + 1} is damaged: it is ${digest}, not ${digests[i]}`);
  }
  folder.finish();
  if (setAttribute === null) folder.writeOwners(owners);
  return settings ?? {};
}
