import { fileURLToPath } from 'node:url';
import { UsageError } from '../../core/errors/usage-error.ts';
import type { Engine, HeldImage } from '../../worlds/compose/images/engines/engine.ts';
import { hashOf, type ImageSettings } from './projects.ts';

/** Name of the images that Momus makes, and beginning of the names of its volumes. */
export const OUR_NAME = 'momus-container';

/** Folder of the image whose volume outlives the container: anybody may write to it. */
export const CACHE = '/momus/cache';

/** `ip`, for the linux world. With it in every image a test has the same one in all worlds. */
const ALWAYS = ['iproute2'];

/** Engines want a folder to build in, though no file goes into the image: this one is small, and always there. */
const CONTEXT = fileURLToPath(new URL('../../../../bin', import.meta.url));

/** Prints a remark for the user. */
export type Note = (text: string) => void;

/** The image to begin with: the official one of this version of Node, on the Debian with whose servers Momus is tested. */
export function nodeImageName({ image }: ImageSettings): string {
  return image ?? `node:${Number.parseInt(process.versions.node, 10)}-bookworm-slim`;
}

/** Finds the image of Node, and pulls it if need be. Rejects with a `UsageError`. */
export async function nodeImage(engine: Engine, name: string, note: Note): Promise<HeldImage> {
  const held = await engine.find(name);
  if (held !== undefined) return held;
  const instead = 'momus.container.image in package.json names another image of Node';
  if (process.env.MOMUS_PULL === 'never')
    throw new UsageError(`MOMUS_PULL=never, and ${engine.client} has no image ${name}; ${instead}`);
  note(`pulling ${name}`);
  // Podman would ask which registry a short name means.
  const whole = name.includes('/') ? name : `docker.io/library/${name}`;
  await orRefuse(engine.pull(whole), `${name} can't be pulled`, instead);
  const pulled = await engine.find(name);
  if (pulled === undefined)
    throw new UsageError(`${engine.client} has pulled ${name}, and doesn't have it; ${instead}`);
  return pulled;
}

/** The name of the image with these Debian packages, which is made unless the engine has it. Rejects with a `UsageError`. */
export async function imageWith(
  engine: Engine,
  node: HeldImage,
  packages: readonly string[],
  note: Note,
): Promise<string> {
  const all = [...new Set([...ALWAYS, ...packages])].sort();
  const recipe = dockerfile(node.name, all);
  const name = `${OUR_NAME}:${hashOf(node.id, recipe)}`;
  if ((await engine.find(name)) !== undefined) return name;
  note(`making an image of ${node.name} with ${all.join(', ')}; later runs use it again`);
  await orRefuse(
    engine.build!(name, ['--force-rm', '--file', '-', CONTEXT], recipe),
    'the image of the container could not be made',
    "the engine has to reach Debian's packages; or name an image that has them as momus.container.image in package.json",
  );
  return name;
}

/** An image without apt-get stays as it is: it is the user's own, with the programs that the tests need. */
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
