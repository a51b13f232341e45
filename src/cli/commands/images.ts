import { UsageError } from '../../core/errors/usage-error.ts';
import { EXIT } from '../../findings/exit-codes.ts';
import { table } from '../../report/layout.ts';
import { ImageCache, type ServiceImage } from '../../worlds/compose/images/cache.ts';
import { findEngine } from '../../worlds/compose/images/engines/find-engine.ts';
import { ImageFinder } from '../../worlds/compose/images/image-finder.ts';
import { loadImages } from '../../worlds/compose/images/load.ts';
import type { ImagesFlags, LoadImagesFlags } from '../flags/flags.ts';
import { jsonOutput } from '../terminal/json-output.ts';
import type { Terminal } from '../terminal/terminal.ts';

/** The length of an abbreviated image id, as in Docker's listings. */
const SHORT_ID = 12;

/** `momus images`: lists the cached images with their names, most recently used first. Returns the exit code. */
export function listImages(flags: ImagesFlags, terminal: Terminal): number {
  const cache = new ImageCache();
  const images = cache.list();
  if (flags.json) terminal.out(jsonOutput({ folder: cache.folder, images }));
  else if (images.length === 0) terminal.out(`no image is cached in ${cache.folder}`);
  else
    terminal.out(
      table(
        images.map(({ names, id, used }) => [id.slice(0, SHORT_ID), used.slice(0, 10), names.join(', ')]),
      ),
    );
  return EXIT.valid;
}

/** `momus images load`: unpacks the images of an archive. Returns the exit code. */
export async function load(file: string, { name }: LoadImagesFlags, terminal: Terminal): Promise<number> {
  const engine = await findEngine();
  for (const image of await loadImages(new ImageCache(), file, name)) {
    terminal.out(describeLoaded(image));
    const engineImage = typeof engine === 'string' ? undefined : await engine.find(image.name);
    if (typeof engine !== 'string' && engineImage !== undefined && !image.root.includes(engineImage.id))
      terminal.err(
        terminal.paintErr.yellow(
          `${engine.client} has a different ${image.name}, which takes precedence in compose files; load this image into the engine, or remove the image from the engine`,
        ),
      );
  }
  return EXIT.valid;
}

/** `momus images pull`: pulls the current image for each name, through the container engine if there is one. Returns the exit code. */
export async function pull(names: readonly string[], terminal: Terminal): Promise<number> {
  const engine = await findEngine();
  const finder = new ImageFinder(new ImageCache(), typeof engine === 'string' ? null : engine);
  for (const name of names) {
    const pulling = finder.pull(name).catch((cause: Error) => {
      throw new UsageError([`${name} can't be pulled:`, ...cause.message.split('\n')], { cause });
    });
    terminal.out(describeLoaded(await pulling));
  }
  return EXIT.valid;
}

function describeLoaded({ name, reference }: ServiceImage): string {
  return `${name} is ${reference}`;
}
