import { createServer, type IncomingMessage, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { onTestFinished } from 'vitest';
import { configOf, sha256 } from './packed.ts';

const LIST = 'application/vnd.oci.image.index.v1+json';
const MANIFEST = 'application/vnd.docker.distribution.manifest.v2+json';

/** A registry on this machine that gives tokens to `ann` with her password, and keeps its blobs on another server. */
export async function startRegistry() {
  const blobs = new Map<string, Buffer>();
  const manifests = new Map<string, { readonly type: string; readonly text: Buffer }>();
  const asked: string[] = [];
  const elsewhere = await listen((request) => {
    if (request.headers.authorization !== undefined) return { status: 400 };
    return { status: 200, body: blobs.get(request.url!.slice(1))! };
  });
  const host = await listen((request, own) => {
    const url = new URL(request.url!, `http://${own}`);
    if (url.pathname === '/token') {
      const isAnn = request.headers.authorization === `Basic ${btoa('ann:se:cret')}`;
      const isAsked = url.searchParams.get('scope') === 'repository:shop/api:pull';
      return isAnn && isAsked ? { status: 200, body: Buffer.from('{"token":"good"}') } : { status: 401 };
    }
    if (request.headers.authorization !== 'Bearer good') {
      const challenge = `Bearer realm="http://${own}/token",service="shop",scope="repository:shop/api:pull"`;
      return { status: 401, headers: { 'www-authenticate': challenge } };
    }
    const [, kind, which] = /^\/v2\/shop\/api\/(\w+)\/(.+)$/.exec(url.pathname) ?? [];
    asked.push(`${kind} ${which}`);
    const manifest = manifests.get(which!);
    if (kind === 'manifests' && manifest !== undefined)
      return { status: 200, headers: { 'content-type': manifest.type }, body: manifest.text };
    if (kind === 'blobs' && blobs.has(which!))
      return { status: 307, headers: { location: `http://${elsewhere}/${which}` } };
    return {
      status: 404,
      body: Buffer.from('{"errors":[{"code":"MANIFEST_UNKNOWN","message":"manifest unknown"}]}'),
    };
  });
  const keep = (type: string, content: object, ...names: readonly string[]) => {
    const text = Buffer.from(JSON.stringify({ schemaVersion: 2, mediaType: type, ...content }));
    for (const name of [sha256(text), ...names]) manifests.set(name, { type, text });
    return { mediaType: type, digest: sha256(text), size: text.length };
  };
  return {
    host,
    /** Requests that it has answered, without those for tokens. */
    asked,
    blobs,
    /** Adds an image of these layers, each with its compressed form, in a list of platforms; answers the digest of the list. */
    add(tag: string, layers: readonly (readonly [plain: Buffer, sent: Buffer])[]): string {
      const put = (blob: Buffer) => {
        blobs.set(sha256(blob), blob);
        return { digest: sha256(blob), size: blob.length };
      };
      const config = put(configOf(layers.map(([plain]) => plain)));
      const image = keep(MANIFEST, { config, layers: layers.map(([, sent]) => put(sent)) });
      const of = (architecture: string) => ({ os: 'linux', architecture });
      const others = [
        { ...image, digest: sha256(Buffer.from('other')), platform: of('s390x') },
        {
          ...image,
          digest: sha256(Buffer.from('notes')),
          platform: { os: 'unknown', architecture: 'unknown' },
        },
      ];
      const here = ['amd64', 'arm64'].map((architecture) => ({ ...image, platform: of(architecture) }));
      return keep(LIST, { manifests: [...others, ...here] }, tag).digest;
    },
  };
}

interface Answer {
  readonly status: number;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Buffer;
}

/** Starts a server that ends with the test; answers its host and port. */
async function listen(answer: (request: IncomingMessage, own: string) => Answer): Promise<string> {
  let own = '';
  const server: Server = createServer((request, response) => {
    const { status, headers, body } = answer(request, own);
    response.writeHead(status, headers).end(body);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
  });
  own = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  return own;
}
