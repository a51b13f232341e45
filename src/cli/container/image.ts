import { fileURLToPath } from 'node:url';
import { UsageError } from '../../core/errors/usage-error.ts';
import type { Engine, EngineImage } from '../../worlds/compose/images/engines/engine.ts';
import { hashOf, type ImageSettings } from './projects.ts';

/** The name of the images that Momus builds, and the prefix of its volume names. */
export const OUR_NAME = 'momus-container';

/** The mount point of the cache volume, which outlives the container. It is world-writable. */
export const CACHE = '/momus/cache';

/** Packages in every image. The linux world needs `ip`, and always including it lets all worlds share one image. */
const ALWAYS = ['iproute2'];

/** The build context. Engines require one although no file is copied, so this is a small directory that always exists. */
const CONTEXT = fileURLToPath(new URL('../../../../bin', import.meta.url));

/** Prints a remark for the user. */
export type Note = (text: string) => void;

/** The base image: the official one for this major version of Node, on the Debian release whose servers Momus is tested with. */
export function nodeImageName({ image }: ImageSettings): string {
  return image ?? `node:${Number.parseInt(process.versions.node, 10)}-bookworm-slim`;
}

/** Finds the Node image, pulling it if necessary. Rejects with a `UsageError`. */
export async function nodeImage(engine: Engine, name: string, note: Note): Promise<EngineImage> {
  const held = await engine.find(name);
  if (held !== undefined) return held;
  const instead = 'momus.container.image in package.json selects a different Node.js image';
  if (process.env.MOMUS_PULL === 'never')
    throw new UsageError(`MOMUS_PULL=never, and ${engine.client} has no image ${name}; ${instead}`);
  note(`pulling ${name}`);
  // Podman would ask which registry a short name means.
  const whole = name.includes('/') ? name : `docker.io/library/${name}`;
  await orRefuse(engine.pull(whole), `${name} can't be pulled`, instead);
  const pulled = await engine.find(name);
  if (pulled === undefined)
    throw new UsageError(`${engine.client} pulled ${name}, but the image is still missing; ${instead}`);
  return pulled;
}

/** Returns the name of an image with these Debian packages, building it if necessary. Rejects with a `UsageError`. */
export async function imageWith(
  engine: Engine,
  node: EngineImage,
  packages: readonly string[],
  note: Note,
): Promise<string> {
  const all = [...new Set([...ALWAYS, ...packages])].sort();
  const recipe = dockerfile(node.name, all);
  const name = `${OUR_NAME}:${hashOf(node.id, recipe)}`;
  if ((await engine.find(name)) !== undefined) return name;
  note(`building an image from ${node.name} with ${all.join(', ')}; later runs reuse it`);
  await orRefuse(
    engine.build!(name, ['--force-rm', '--file', '-', CONTEXT], recipe),
    'the container image could not be built',
    "the engine needs access to Debian's package mirrors; alternatively, set momus.container.image in package.json to an image that has the packages",
  );
  return name;
}

/** The Dockerfile. It installs nothing in an image without apt-get, which must already have the programs that tests need. */
function dockerfile(from: string, packages: readonly string[]): string {
  const install = [
    `apt-get update -qq`,
    `DEBIAN_FRONTEND=noninteractive RUNLEVEL=1 apt-get install -y -qq --no-install-recommends ${packages.join(' ')}`,
    'rm -rf /var/lib/apt/lists/*',
  ].join(' && ');
  const has = `test "$(dpkg-query -W -f '\${db:Status-Status}\\n' ${packages.join(' ')} | grep -cx installed)" = ${packages.length}`;
  return [
    `FROM ${from}`,
    'USER root',
    `RUN mkdir -p ${CACHE} && chmod 1777 ${CACHE} && if command -v apt-get && ! ${has} 2>/dev/null; then ${install}; fi`,
    '',
  ].join('\n');
}

async function orRefuse(result: Promise<void>, what: string, advice: string): Promise<void> {
  try {
    await result;
  } catch (cause) {
    throw new UsageError([`${what}:`, ...(cause as Error).message.split('\n'), advice], { cause });
  }
}
