/** A reference to a part of an image by digest (OCI image specification, descriptors). */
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

/** A multi-platform image index. */
export interface ManifestList {
  readonly manifests: readonly Descriptor[];
}

/** Docker's names of architectures where they differ from Node's. */
const ARCHITECTURES: Readonly<Record<string, string>> = { x64: 'amd64', ia32: '386', ppc64: 'ppc64le' };

/** This machine's architecture, as images name it. */
export const ARCHITECTURE = ARCHITECTURES[process.arch] ?? process.arch;

/** Other spellings of architectures that Docker accepts. */
const ALIASES: Readonly<Record<string, string>> = {
  x86_64: 'amd64',
  'x86-64': 'amd64',
  aarch64: 'arm64',
  i386: '386',
};

/** Whether this machine can run images for a platform such as `linux/amd64/v2`, `linux` or `x86_64`. */
export function isSupportedPlatform(platform: string, architecture = ARCHITECTURE): boolean {
  const [wanted = ''] = platform
    .toLowerCase()
    .replace(/^linux(\/|$)/, '')
    .split('/');
  return wanted === '' || (ALIASES[wanted] ?? wanted) === architecture;
}

const DIGEST = /^sha256:[0-9a-f]{64}$/;

/** Parses a manifest or manifest list in Docker or OCI format. Throws for anything else. */
export function readManifest(text: Buffer): Manifest | ManifestList {
  const data = JSON.parse(text.toString()) as Partial<Manifest & ManifestList> | null;
  if (Array.isArray(data?.manifests) && data.manifests.every(isDescriptor))
    return { manifests: data.manifests };
  if (isDescriptor(data?.config) && Array.isArray(data?.layers) && data.layers.every(isDescriptor))
    return { config: data.config, layers: data.layers };
  throw new Error('its manifest has an unsupported format, such as a format from before 2016');
}

function isDescriptor(value: unknown): value is Descriptor {
  const { digest, size } = (value ?? {}) as Partial<Descriptor>;
  return typeof digest === 'string' && DIGEST.test(digest) && Number.isSafeInteger(size) && size! >= 0;
}

/** Orders variants such as `v2` and `v8.2`. An entry without a platform, which may be a nested index, comes last. */
function variantRank({ platform }: Descriptor): number {
  if (platform === undefined) return Number.MAX_SAFE_INTEGER;
  return Number.parseFloat(platform.variant?.replace(/^v/, '') ?? '') || 0;
}

/** Chooses the manifest for this machine. Throws an error that lists the available platforms. */
export function chooseManifest({ manifests }: ManifestList, architecture = ARCHITECTURE): Descriptor {
  // Entries for the OS `unknown` are build attestations.
  const images = manifests.filter(({ platform }) => platform?.os !== 'unknown');
  // The lowest variant runs on every CPU of the architecture, so all machines choose the same image.
  const [match] = images
    .filter(({ platform: { os = 'linux', architecture: imageArchitecture = architecture } = {} }) =>
      isSupportedPlatform(`${os}/${imageArchitecture}`, architecture),
    )
    .sort((a, b) => variantRank(a) - variantRank(b));
  if (match !== undefined) return match;
  const available = images.map(({ platform = {} }) =>
    [platform.os, platform.architecture, platform.variant].filter(Boolean).join('/'),
  );
  throw new Error(
    `it is available for ${available.join(', ') || 'no platform'}, but this machine is linux/${architecture}`,
  );
}
