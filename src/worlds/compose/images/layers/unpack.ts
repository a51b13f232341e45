import { createHash } from 'node:crypto';
import { type Blob, limitBytes, openBlob } from '../archives/blob.ts';
import { ImageFolder, type SetAttribute } from './image-folder.ts';

/** An image in its distribution form, with each layer as an archive. */
export interface PackedImage {
  /** The configuration as JSON (OCI image specification, config). */
  readonly config: Buffer;
  readonly layers: readonly Blob[];
}

/** An image's default settings for its containers. */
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
    /** Durations are in ns. Zero means the default. */
    readonly Timeout?: number;
    readonly Interval?: number;
    readonly StartPeriod?: number;
    readonly StartInterval?: number;
    readonly Retries?: number;
  } | null;
  readonly StopSignal?: string;
}

export interface UnpackOptions {
  /** Null for a non-root user, who cannot change file owners. */
  readonly setAttribute: SetAttribute | null;
  /** Path of the list of owners, which is written if `setAttribute` is null. */
  readonly owners: string;
  /** Maximum unpacked size. Default: 64 GiB. */
  readonly mostBytes?: number;
}

/**
 * Unpacks an image into a new directory, verifies the digests of its layers, and returns its settings. Throws if the
 * image is invalid.
 */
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
    throw new Error(`it has ${layers.length} layers, but its configuration lists ${digests.length}`);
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
