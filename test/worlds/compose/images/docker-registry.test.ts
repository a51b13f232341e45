// @module-tag slow
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { gzipSync } from 'node:zlib';
import { expect, onTestFinished, test } from 'vitest';
import { ImageCache } from '../../../../src/worlds/compose/images/cache.ts';
import { pullImage } from '../../../../src/worlds/compose/images/pull.ts';
import { findProgram } from '../../../../src/worlds/local/programs/search-path.ts';
import { project } from '../../node/project.ts';
import { configOf, layerOf, sha256 } from './packed.ts';

const MANIFEST = 'application/vnd.docker.distribution.manifest.v2+json';

/** Starts Debian's registry on a free port of this machine; answers where it listens. */
async function startRegistry(): Promise<string> {
  const folder = project({});
  const settings = {
    version: 0.1,
    storage: { filesystem: { rootdirectory: folder } },
    http: { addr: '127.0.0.1:0' },
  };
  const file = join(project({ 'config.yml': JSON.stringify(settings) }), 'config.yml');
  const server = spawn('docker-registry', ['serve', file], { stdio: ['ignore', 'ignore', 'pipe'] });
  onTestFinished(() => void server.kill());
  for await (const line of createInterface(server.stderr)) {
    const [host] = /(?<=listening on )[\d.:]+/.exec(line) ?? [];
    if (host !== undefined) {
      // Else it would wait for someone who reads on.
      server.stderr.resume();
      return host;
    }
  }
  throw new Error('the registry has not started');
}

async function push(host: string, repository: string, tag: string, layer: Buffer): Promise<string> {
  const base = `http://${host}/v2/${repository}`;
  const put = async (url: URL | string, body: Buffer, type: string) => {
    const { ok, status } = await fetch(url, { method: 'PUT', body, headers: { 'content-type': type } });
    expect([status, ok]).toEqual([201, true]);
    return { digest: sha256(body), size: body.length };
  };
  const blob = async (body: Buffer, mediaType: string) => {
    const { headers } = await fetch(`${base}/blobs/uploads/`, { method: 'POST' });
    const place = new URL(headers.get('location')!, base);
    place.searchParams.set('digest', sha256(body));
    return { mediaType, ...(await put(place, body, 'application/octet-stream')) };
  };
  const config = await blob(configOf([layer]), 'application/vnd.docker.container.image.v1+json');
  const layers = [await blob(gzipSync(layer), 'application/vnd.docker.image.rootfs.diff.tar.gzip')];
  const text = JSON.stringify({ schemaVersion: 2, mediaType: MANIFEST, config, layers });
  return (await put(`${base}/manifests/${tag}`, Buffer.from(text), MANIFEST)).digest;
}

test.skipIf(findProgram('docker-registry') === null)(
  'an image comes from the registry that Debian has',
  async () => {
    const host = await startRegistry();
    const digest = await push(host, 'shop/api', '1.0', layerOf({ name: 'file', text: 'from afar' }));
    const cache = new ImageCache(join(project({}), 'images'), false);
    const { root, reference } = await pullImage(cache, `${host}/shop/api:1.0`);
    expect(readFileSync(join(root, 'file'), 'utf8')).toBe('from afar');
    expect(reference).toBe(`${host}/shop/api@${digest}`);
    await expect(pullImage(cache, `${host}/shop/api:2.0`)).rejects.toThrow('404');
  },
);
