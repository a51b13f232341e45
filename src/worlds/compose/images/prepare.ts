import { createHash } from 'node:crypto';
import { isAbsolute, resolve } from 'node:path';
import { UsageError } from '../../../core/errors/usage-error.ts';
import type { UsedImages } from '../../../core/spec/test-spec.ts';
import { own } from '../../../core/world/own.ts';
import type { Build, BuiltImage, ComposeProject, ComposeService } from '../project.ts';
import { ImageCache, type ServiceImage } from './cache.ts';
import type { Engine } from './engines/engine.ts';
import { findEngine } from './engines/find-engine.ts';
import { ImageFinder } from './image-finder.ts';

/** The parts of a Compose project that determine its images. */
export interface WantedImages extends Pick<ComposeProject, 'name' | 'folder'> {
  readonly services: readonly Pick<ComposeService, 'name' | 'place' | 'image' | 'build'>[];
  /** Pins the images to the versions that an earlier run used. Does not apply to images that are built. */
  readonly asked: UsedImages;
}

type NamedImage = Pick<ComposeService, 'name' | 'image'>;

/** The result of the process that prepares images. */
export type PreparedImages =
  | {
      readonly images: readonly (readonly [service: string, image: ServiceImage])[];
      readonly notes: readonly string[];
    }
  | { readonly mistakes: readonly string[] };

/**
 * Builds or pulls the images of all services and unpacks them. `note` receives remarks for the user. Rejects with a
 * `UsageError` that says what is missing.
 */
export async function prepareAll(
  { name: project, folder, services, asked: pinnedImages }: WantedImages,
  note: (text: string) => void,
): Promise<ReadonlyMap<string, ServiceImage>> {
  const engine = await findEngine();
  const cache = new ImageCache();
  const finder = new ImageFinder(cache, typeof engine === 'string' ? null : engine, note);
  const images = new Map<string, ServiceImage>();
  const nameOf = ({ name, image }: NamedImage) => image ?? `momus-${project || 'project'}-${name}`;
  // Tag by path, so that two checkouts with the same directory name do not share built images.
  const checkout = createHash('sha256').update(folder).digest('hex').slice(0, 12);
  const tagOf = (service: NamedImage) => service.image ?? `${nameOf(service)}:${checkout}`;
  const builtNames = services.filter(({ build }) => build !== null).map(nameOf);
  // Build first, because a service may use an image that another one builds.
  const buildsFirst = [...services].sort((a, b) => Number(a.build === null) - Number(b.build === null));
  for (const service of buildsFirst) {
    const name = nameOf(service);
    if (service.build === null) {
      const pinned = builtNames.includes(name) ? undefined : own(pinnedImages, name);
      const pulled = pinned === undefined ? finder.find(name) : finder.findExactly(pinned);
      const label = pinned === undefined ? name : `${name} of the recorded run`;
      const advice = pinned?.includes('@') ? [`to get it: docker pull ${pinned}`] : [];
      const found = await orUsageError(
        pulled,
        `${service.place}: the image ${label} is not available locally and cannot be pulled`,
        ...advice,
      );
      images.set(service.name, { ...found, name });
      continue;
    }
    if (typeof engine === 'string' || engine.build === null) {
      const cached = cache.find(tagOf(service)) ?? cache.find(name);
      if (cached === undefined) throw new UsageError(`${service.place}: ${needsEngine(engine)}`);
      note(`${service.name}: no container engine can build ${name}, so the last cached build is used`);
      images.set(service.name, cached);
      continue;
    }
    const tag = tagOf(service);
    const building = buildImage(engine.build, { ...service, build: service.build }, tagOf).then(() =>
      finder.find(tag),
    );
    const found = await orUsageError(building, `${service.place}: ${name} can't be built`);
    images.set(service.name, { ...found, name });
  }
  return images;
}

/** Awaits `result`, and wraps any error in a `UsageError` that starts with `message` and ends with `advice`. */
async function orUsageError<T>(
  result: Promise<T>,
  message: string,
  ...advice: readonly string[]
): Promise<T> {
  try {
    return await result;
  } catch (cause) {
    throw new UsageError([`${message}:`, ...(cause as Error).message.split('\n'), ...advice], { cause });
  }
}

function needsEngine(engine: Engine | string): string {
  const why = typeof engine === 'string' ? engine : `${engine.client} cannot build images`;
  return `build: needs Docker, Podman or nerdctl to build the image (${why}); momus doctor says how to get one`;
}

/** Builds the image of a service, after the images of other services that it uses as contexts. */
async function buildImage(
  build: NonNullable<Engine['build']>,
  service: BuiltImage,
  tagOf: (service: NamedImage) => string,
): Promise<void> {
  for (const context of Object.values(service.build.contexts))
    if (typeof context !== 'string') await buildImage(build, context, tagOf);
  await build(tagOf(service), ...buildFlags(service.build, tagOf));
}

/** Returns the flags for `docker build`, and the text of an inline Dockerfile. */
export function buildFlags(
  build: Build,
  tagOf: (service: NamedImage) => string,
): [flags: string[], input?: string] {
  const { context, dockerfile, inline, args, target, contexts } = build;
  const flags = [
    ...(inline !== null
      ? ['--file', '-']
      : dockerfile === null
        ? []
        : ['--file', isFolder(context) ? resolve(context, dockerfile) : dockerfile]),
    ...(target === null ? [] : ['--target', target]),
    ...Object.entries(args).flatMap(([arg, value]) => ['--build-arg', `${arg}=${value}`]),
    ...Object.entries(contexts).flatMap(([other, from]) => [
      '--build-context',
      `${other}=${typeof from === 'string' ? from : `docker-image://${tagOf(from)}`}`,
    ]),
    ...build.flags,
    context,
  ];
  return inline === null ? [flags] : [flags, inline];
}

/** Whether a build context is a local directory rather than a URL. */
function isFolder(context: string): boolean {
  return isAbsolute(context);
}
