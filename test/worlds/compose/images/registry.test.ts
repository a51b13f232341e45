// @module-tag slow
import { execFileSync, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { readdirSync, readFileSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { expect, onTestFinished, test, vi } from 'vitest';
import { openBlob } from '../../../../src/worlds/compose/images/archives/blob.ts';
import { ImageCache } from '../../../../src/worlds/compose/images/cache.ts';
import { ImageFinder } from '../../../../src/worlds/compose/images/image-finder.ts';
import { pullImage } from '../../../../src/worlds/compose/images/pull.ts';
import { parseReference } from '../../../../src/worlds/compose/images/reference.ts';
import { addressesOf } from '../../../../src/worlds/compose/images/registry/addresses.ts';
import { findProgram } from '../../../../src/worlds/local/programs/search-path.ts';
import { project } from '../../node/project.ts';
import { configOf, layerOf, sha256 } from './packed.ts';
import { startRegistry } from './registry-server.ts';

/** A cache as an ordinary user has it. */
const newCache = () => new ImageCache(join(project({}), 'images'), false);

/** Lets Docker's client know a password for a registry, as `docker login` does. */
function logIn(host: string): void {
  const auths = { [host]: { auth: btoa('ann:se:cret') } };
  vi.stubEnv('DOCKER_CONFIG', project({ 'config.json': JSON.stringify({ auths }) }));
  onTestFinished(() => void vi.unstubAllEnvs());
}

const fileOf = (root: string, name: string) => readFileSync(join(root, name), 'utf8');

test('an image comes from its registry, each layer once, and is known by its digest from then on', async () => {
  const { host, add, asked } = await startRegistry();
  const [base, first, second] = ['base', 'first', 'second'].map((name) => layerOf({ name, text: name }));
  const digest = add('1', [
    [base!, gzipSync(base!)],
    [first!, first!],
  ]);
  add('2', [
    [base!, gzipSync(base!)],
    [second!, gzipSync(second!)],
  ]);
  const cache = newCache();
  await expect(pullImage(cache, `${host}/shop/api:1`)).rejects.toThrow('docker login');

  logIn(host);
  const { root, reference } = await pullImage(cache, `${host}/shop/api:1`);
  expect(readdirSync(root).sort()).toEqual(['base', 'first']);
  expect(reference).toBe(`${host}/shop/api@${digest}`);
  const next = await pullImage(cache, `${host}/shop/api:2`);
  expect(readdirSync(next.root).sort()).toEqual(['base', 'second']);
  expect(asked.filter((one) => one === `blobs ${sha256(gzipSync(base!))}`)).toHaveLength(1);

  // The name has moved on, and a run that used the old image has it still.
  add('1', [[second!, second!]]);
  const finder = new ImageFinder(cache, null, () => {});
  expect((await finder.findExactly(reference)).root).toBe(root);
  asked.length = 0;
  expect(await finder.find(`${host}/shop/api:1`)).toMatchObject({ root, reference });
  expect(asked).toEqual([]);
  await expect(pullImage(cache, `${host}/shop/api:3`)).rejects.toThrow(
    '404 (manifest unknown): it has no such image',
  );
});

test('a layer that is not what its digest says is refused, and nothing of it stays', async () => {
  const { host, add, blobs } = await startRegistry();
  logIn(host);
  const [layer, other] = ['a', 'b'].map((name) => layerOf({ name }));
  add('1', [[layer!, layer!]]);
  blobs.set(sha256(layer!), other!);
  const cache = newCache();
  await expect(pullImage(cache, `${host}/shop/api:1`)).rejects.toThrow(
    'the registry sent data that does not match',
  );
  expect(readdirSync(cache.folder).sort()).toEqual(['blobs', 'lock', 'names']);
  expect(readdirSync(join(cache.folder, 'blobs'))).toEqual([]);
});

test.skipIf(findProgram('zstd') === null)('layers may be compressed with zstd', async () => {
  const { host, add } = await startRegistry();
  logIn(host);
  const layer = layerOf({ name: 'file', text: 'small' });
  add('1', [[layer, execFileSync('zstd', ['-c'], { input: layer })]]);
  const { root } = await pullImage(newCache(), `${host}/shop/api:1`);
  expect(fileOf(root, 'file')).toBe('small');
});

test.each([
  ['postgres', 'docker.io', 'library/postgres', 'latest', null],
  ['bitnami/redis:7.2', 'docker.io', 'bitnami/redis', '7.2', null],
  ['docker.io/postgres:15', 'docker.io', 'library/postgres', '15', null],
  ['localhost/shop', 'localhost', 'shop', 'latest', null],
  ['registry:5000/shop/api:2', 'registry:5000', 'shop/api', '2', null],
  [`registry:5000/api:2@sha256:${'a'.repeat(64)}`, 'registry:5000', 'api', '2', `sha256:${'a'.repeat(64)}`],
  [`ghcr.io/a/b@sha256:${'0'.repeat(64)}`, 'ghcr.io', 'a/b', null, `sha256:${'0'.repeat(64)}`],
])('%s is the image that Docker takes it for', (name, registry, repository, tag, digest) => {
  expect(parseReference(name)).toMatchObject({ registry, repository, tag, digest });
});

test.each(['./shop.tar', 'Postgres', 'a:b:c', 'a/../b', 'a@sha256:1', 'evil.example/?x=/a', ''])(
  '%j is no image',
  (name) => {
    expect(() => parseReference(name)).toThrow('is not a valid image name');
  },
);

test('a registry is asked without encryption only on this machine, or where Docker may do so', () => {
  const insecure = ['registry:5000', '10.1.0.0/16'];
  const isOpen = (host: string) => addressesOf(host, insecure).some((address) => address.startsWith('http:'));
  expect(['localhost:5000', '127.0.0.2', 'registry:5000', '10.1.2.3:80'].map(isOpen)).toEqual(
    Array(4).fill(true),
  );
  expect(['docker.io', 'registry', '10.2.0.1', 'localhost.example'].map(isOpen)).toEqual(
    Array(4).fill(false),
  );
});

test('an image is unpacked once, though two want it, and after one was killed', async () => {
  const cache = newCache();
  const layer = layerOf({ name: 'file', text: 'all of it' });
  const id = sha256(configOf([layer])).slice(7);
  let times = 0;
  const image = {
    ...{ id, names: ['shop:dev'] },
    async bring(scratch: string) {
      times++;
      const file = join(scratch, 'layer');
      writeFileSync(file, layer);
      return { config: configOf([layer]), layers: [{ file, at: 0, size: layer.length }] };
    },
  };
  // Another process has the lock, and has begun, when it is killed.
  const module = new URL('../../../../dist/src/worlds/compose/images/cache.js', import.meta.url).href;
  const program = `const { ImageCache } = await import(${JSON.stringify(module)});
    new ImageCache(${JSON.stringify(cache.folder)}, false).add({ id: '${id}', names: [], bring: () => {
      console.log('begun'); setInterval(() => {}, 1000); return new Promise(() => {}); } });`;
  const child = spawn(process.execPath, ['--input-type=module', '-e', program], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  onTestFinished(() => void child.kill('SIGKILL'));
  await new Promise((resolve) => child.stdout.once('data', resolve));
  const both = Promise.all([cache.add(image), cache.add(image)]);
  child.kill('SIGKILL');
  const [one, other] = await both;
  expect([times, other]).toEqual([1, one]);
  expect(fileOf(one.root, 'file')).toBe('all of it');
  expect(readdirSync(cache.folder).sort()).toEqual([id, 'lock', 'names'].sort());

  // 31 days later it is gone once another one is brought.
  const past = Date.now() / 1000 - 31 * 24 * 3600;
  utimesSync(join(cache.folder, id), past, past);
  await cache.add({ ...image, id: 'f'.repeat(64), names: ['other'] });
  expect(cache.find('shop:dev')).toBeUndefined();
});

test.skipIf(findProgram('zstd') === null)(
  'a zstd layer may have several frames, and skippable frames',
  async () => {
    const parts = [Buffer.from('short'), Buffer.alloc(400_000), randomBytes(300_000)];
    const frames = parts.map((input, i) =>
      execFileSync('zstd', [i === 0 ? `--stream-size=${input.length}` : '--no-check'], { input }),
    );
    const skippable = Buffer.from('502a4d1802000000ffff', 'hex');
    const bytes = Buffer.concat([skippable, ...frames, skippable]);
    const file = join(project({}), 'layer');
    writeFileSync(file, bytes);
    expect(sha256(await buffer(openBlob({ file, at: 0, size: bytes.length })))).toBe(
      sha256(Buffer.concat(parts)),
    );
    await expect(buffer(openBlob({ file, at: 0, size: bytes.length - 20 }))).rejects.toThrow();
  },
);
