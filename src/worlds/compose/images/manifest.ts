/** A part of an image, by its digest (OCI image specification, descriptors). */
export interface Descriptor {
  readonly mediaType?: string;
  readonly digest: string;
  readonly size: number;
  readonly platform?: Platform;
  readonly annotations?: Readonly<Record<string, string>>;
}

export interface Platform {
  readonly os?: string;
  readonly architecture?: string;
  readonly variant?: string;
}

export interface Manifest {
  readonly config: Descriptor;
  readonly layers: readonly Descriptor[];
}

/** Images for several platforms under one name. */
export interface ManifestList {
  readonly manifests: readonly Descriptor[];
}

/** Docker's names of architectures where they differ from Node's. */
const ARCHITECTURES: Readonly<Record<string, string>> = { x64: 'amd64', ia32: '386', ppc64: 'ppc64le' };

/** The architecture of this machine as images name it. */
export const ARCHITECTURE = ARCHITECTURES[process.arch] ?? process.arch;

const DIGEST = /^sha256:[0-9a-f]{64}$/;

/** Reads a manifest or a list of them, of Docker's or OCI's family. Throws an `Error` for anything else. */
export function readManifest(text: Buffer): Manifest | ManifestList {
  const data = JSON.parse(text.toString()) as Partial<Manifest & ManifestList> | null;
  if (Array.isArray(data?.manifests) && data.manifests.every(isDescriptor))
    return { manifests: data.manifests };
  if (isDescriptor(data?.config) && Array.isArray(data?.layers) && data.layers.every(isDescriptor))
    return { config: data.config, layers: data.layers };
  throw new Error('its manifest is of a kind that Momus does not know, such as those before 2016');
}

function isDescriptor(value: unknown): value is Descriptor {
  const { digest, size } = (value ?? {}) as Partial<Descriptor>;
  return typeof digest === 'string' && DIGEST.test(digest) && Number.isSafeInteger(size) && size! >= 0;
}

/** Chooses the image for this machine. Throws an `Error` that names the platforms that there are. */
export function chooseManifest({ manifests }: ManifestList, architecture = ARCHITECTURE): Descriptor {
  // Other entries describe how an image was built.
  const images = manifests.filter(({ platform }) => platform?.os !== 'unknown');
  const fitting = images.find(
    ({ platform: { os = 'linux', architecture: its = architecture } = {} }) =>
      os === 'linux' && its === architecture,
  );
  if (fitting !== undefined) return fitting;
  const there = images.map(({ platform = {} }) => `${platform.os}/${platform.architecture}`);
  throw new Error(
    `it is there for ${there.join(', ') || 'no platform'}, and this machine is linux/${architecture}`,
  );
}
