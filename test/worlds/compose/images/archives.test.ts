// @module-tag slow
import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { ImageCache } from '../../../../src/worlds/compose/images/cache.ts';
import { loadImages } from '../../../../src/worlds/compose/images/load.ts';
import { project } from '../../node/project.ts';
import { configOf, layerOf, sha256 } from './packed.ts';

const LAYERS = ['one', 'two'].map((name) => layerOf({ name, text: name }));
const CONFIG = configOf(LAYERS, { Cmd: ['serve'] });

/** Writes files, by their paths, and answers their folder. */
function folderWith(files: Readonly<Record<string, Buffer | string>>): string {
  const folder = project({});
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), content);
  }
  return folder;
}

/** As Docker before 25 saves it: a layer that stands there already is a link. */
function savedByDocker(tags: readonly string[]): string {
  const Layers = ['a/layer.tar', 'b/layer.tar'];
  const image = { Config: 'config.json', RepoTags: tags, Layers };
  const folder = folderWith({
    'manifest.json': JSON.stringify([image]),
    'config.json': CONFIG,
    'a/layer.tar': LAYERS[0]!,
    'c/layer.tar': LAYERS[1]!,
  });
  mkdirSync(join(folder, 'b'));
  symlinkSync('../c/layer.tar', join(folder, 'b/layer.tar'));
  return folder;
}

function ociLayout(name: string): string {
  const files: Record<string, Buffer | string> = { 'oci-layout': '{"imageLayoutVersion":"1.0.0"}' };
  const put = (content: Buffer) => {
    files[`blobs/${sha256(content).replace(':', '/')}`] = content;
    return { digest: sha256(content), size: content.length };
  };
  const manifest = put(Buffer.from(JSON.stringify({ config: put(CONFIG), layers: LAYERS.map(put) })));
  const annotations = { 'org.opencontainers.image.ref.name': name };
  files['index.json'] = JSON.stringify({ manifests: [{ ...manifest, annotations }] });
  return folderWith(files);
}

function packed(folder: string, flags: string, ending: string): string {
  const file = join(project({}), `image.${ending}`);
  execFileSync('tar', ['--create', flags, '--file', file, '-C', folder, '.']);
  return file;
}

test.each<[what: string, name: string, make: () => string, asked?: string]>([
  ['docker save', 'shop:dev', () => packed(savedByDocker(['shop:dev']), '-v', 'tar')],
  ['podman save', 'shop:dev', () => packed(savedByDocker(['localhost/shop:dev']), '--gzip', 'tar.gz')],
  [
    'an OCI layout, packed,',
    'docker.io/library/shop',
    () => packed(ociLayout('docker.io/library/shop:latest'), '-v', 'tar'),
  ],
  ['an OCI layout without a name', 'registry:5000/shop:2', () => ociLayout('latest'), 'registry:5000/shop:2'],
])('the image of %s is found under the name %s', async (_, name, make, asked) => {
  const cache = new ImageCache(join(project({}), 'images'), false);
  await loadImages(cache, make(), asked);
  const found = cache.find(name);
  expect(found).toMatchObject({ config: { Cmd: ['serve'] }, reference: sha256(CONFIG) });
  expect(readdirSync(found!.root).sort()).toEqual(['one', 'two']);
});

test('the files of a system are an image without settings', async () => {
  const cache = new ImageCache(join(project({}), 'images'), false);
  const files = join(folderWith({ 'files.tar': LAYERS[0]! }), 'files.tar');
  await expect(loadImages(cache, files)).rejects.toThrow('has no name; use --name to set the name');
  const [image] = await loadImages(cache, files, 'mine:1');
  expect([readdirSync(image!.root), image!.config]).toEqual([['one'], {}]);
});

test('what is no image, or has no name, is refused', async () => {
  const cache = new ImageCache(join(project({}), 'images'), false);
  await expect(loadImages(cache, ociLayout('latest'))).rejects.toThrow(
    'has no name; use --name to set the name',
  );
  const notes = join(project({ 'notes.txt': 'x'.repeat(2000) }), 'notes.txt');
  await expect(loadImages(cache, notes)).rejects.toThrow(
    "notes.txt: can't be loaded: it is not a tar archive",
  );
  await expect(loadImages(cache, project({}))).rejects.toThrow('it has neither manifest.json');
});
