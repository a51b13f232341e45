import { fileURLToPath } from 'node:url';
import { UsageError } from '../../core/errors/usage-error.ts';
import type { Engine, EngineImage } from '../../worlds/compose/images/engines/engine.ts';
import { hashOf, type ImageSettings } from './projects.ts';

/** The name of the images that Momus builds, and the prefix of its volume names. */
export const IMAGE_NAME = 'momus-container';

/** The mount point of the cache volume, which outlives the container. It is world-writable. */
export const CACHE = '/momus/cache';

/** Packages in every image. The linux world needs `ip`, and always including it lets all worlds share one image. */
const BASE_PACKAGES = ['iproute2'];

/** The build context. Engines require a context although no file is copied, so use a small directory that always exists. */
const CONTEXT = fileURLToPath(new URL('../../../../bin', import.meta.url));

/** Prints a remark for the user. */
export type Note = (text: string) => void;

/**
 * Returns the name of the base image. The default is the official image of this major Node version, on the Debian
 * release whose servers Momus is tested with.
 */
export function nodeImageName({ image }: ImageSettings): string {
  return image ?? `node:${Number.parseInt(process.versions.node, 10)}-bookworm-slim`;
}

/** Finds the Node image, pulling it if necessary. Rejects with a `UsageError`. */
export async function nodeImage(engine: Engine, name: string, note: Note): Promise<EngineImage> {
  const existing = await engine.find(name);
  if (existing !== undefined) return existing;
  const advice = 'momus.container.image in package.json selects a different Node.js image';
  if (process.env.MOMUS_PULL === 'never')
    throw new UsageError(`MOMUS_PULL=never, and ${engine.client} has no image ${name}; ${advice}`);
  note(`pulling ${name}`);
  // Pull by the full name, because Podman would prompt for the registry of a short name.
  const fullName = name.includes('/') ? name : `docker.io/library/${name}`;
  await orUsageError(engine.pull(fullName), `${name} can't be pulled`, advice);
  const pulled = await engine.find(name);
  if (pulled === undefined)
    throw new UsageError(`${engine.client} pulled ${name}, but the image is still missing; ${advice}`);
  return pulled;
}

/** Returns the name of an image with these Debian packages, building it if necessary. Rejects with a `UsageError`. */
export async function imageWith(
  engine: Engine,
  node: EngineImage,
  packages: readonly string[],
  note: Note,
): Promise<string> {
  const allPackages = [...new Set([...BASE_PACKAGES, ...packages])].sort();
  const recipe = dockerfile(node.name, allPackages);
  const name = `${IMAGE_NAME}:${hashOf(node.id, recipe)}`;
  if ((await engine.find(name)) !== undefined) return name;
  note(`building an image from ${node.name} with ${allPackages.join(', ')}; later runs reuse it`);
  await orUsageError(
    engine.build!(name, ['--force-rm', '--file', '-', CONTEXT], recipe),
    'the container image could not be built',
    "the engine needs access to Debian's package mirrors; alternatively, set momus.container.image in package.json to an image that has the packages",
  );
  return name;
}

/**
 * Generates the Dockerfile. It installs nothing if the base image has no apt-get; that image must already have the
 * programs that tests need.
 */
function dockerfile(from: string, packages: readonly string[]): string {
  const install = [
    `apt-get update -qq`,
    `DEBIAN_FRONTEND=noninteractive RUNLEVEL=1 apt-get install -y -qq --no-install-recommends ${packages.join(' ')}`,
    'rm -rf /var/lib/apt/lists/*',
  ].join(' && ');
  const isInstalledTest = `test "$(dpkg-query -W -f '\${db:Status-Status}\\n' ${packages.join(' ')} | grep -cx installed)" = ${packages.length}`;
  return [
    `FROM ${from}`,
    'USER root',
    `RUN mkdir -p ${CACHE} && chmod 1777 ${CACHE} && if command -v apt-get && ! ${isInstalledTest} 2>/dev/null; then ${install}; fi`,
    '',
  ].join('\n');
}

async function orUsageError(result: Promise<void>, summary: string, advice: string): Promise<void> {
  try {
    await result;
  } catch (cause) {
    throw new UsageError([`${summary}:`, ...(cause as Error).message.split('\n'), advice], { cause });
  }
}
