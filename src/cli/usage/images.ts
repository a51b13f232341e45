import type { Command } from 'commander';
import { withFlags } from '../flags/flag.ts';
import {
  IMAGES,
  type ImagesFlags,
  LOAD_IMAGES,
  type LoadImagesFlags,
  type SetExitCode,
} from '../flags/flags.ts';
import type { Terminal } from '../terminal/terminal.ts';

/** Adds `momus images`. */
export function imagesCommand(program: Command, terminal: Terminal, finish: SetExitCode): void {
  const images = program.command('images').description('Manage cached container images');
  withFlags(images.command('list', { isDefault: true }), IMAGES)
    .description('List the cached images')
    .action(async (flags: ImagesFlags) => {
      const { listImages } = await import('../commands/images.ts');
      finish(listImages(flags, terminal));
    });
  withFlags(images.command('load'), LOAD_IMAGES)
    .description('Load images from an archive')
    .argument(
      '<file>',
      'output of docker save, podman save or docker export, or an OCI layout (directory, .tar, .tar.gz)',
    )
    .action(async (file: string, flags: LoadImagesFlags) => {
      const { load } = await import('../commands/images.ts');
      finish(await load(file, flags, terminal));
    });
  images
    .command('pull')
    .description('Pull the latest version of images from their registry')
    .argument('<names...>', 'image names, such as postgres:15')
    .action(async (names: readonly string[]) => {
      const { pull } = await import('../commands/images.ts');
      finish(await pull(names, terminal));
    });
}
