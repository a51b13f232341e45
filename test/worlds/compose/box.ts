import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect } from 'vitest';
import { momus } from '../../cli/momus.ts';
import { project } from '../node/project.ts';
import { compile } from '../traced/behaviours/build.ts';
import { smallRoot } from '../traced/small-root.ts';

/** Writes the archive of an image with bash, a few tools, the server `/usr/bin/counter` and these files. Files that begin with `#!` are executable. */
export function boxArchive(files: Readonly<Record<string, string>>): string {
  const folder = project({});
  const { folder: root } = smallRoot(join(folder, 'root'), {}, ['bash', 'id', 'stat', '../sbin/chroot']);
  compile(join(import.meta.dirname, 'counter.c'), join(root, 'usr/bin/counter'));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
    if (text.startsWith('#!')) chmodSync(join(root, path), 0o755);
  }
  const archive = join(folder, 'box.tar');
  // The same files give the same digest, so repeated runs do not fill the image cache.
  execFileSync('tar', [
    '-cf',
    archive,
    '--owner=0',
    '--group=0',
    '--sort=name',
    '--mtime=@1700000000',
    '-C',
    root,
    '.',
  ]);
  return archive;
}

/** Loads the image of `boxArchive`. */
export async function loadBox(name: string, files: Readonly<Record<string, string>>): Promise<void> {
  expect(await momus('images', 'load', boxArchive(files), '--name', name)).toMatchObject({ code: 0 });
}
