// @module-tag slow
import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, type RequestListener, type Server } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import { type AddressInfo, connect } from 'node:net';
import { join } from 'node:path';
import { beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { ImageCache } from '../../../../src/worlds/compose/images/cache.ts';
import { chooseManifest } from '../../../../src/worlds/compose/images/manifest.ts';
import { pullImage } from '../../../../src/worlds/compose/images/pull.ts';
import { parseReference } from '../../../../src/worlds/compose/images/reference.ts';
import { credentialsFor } from '../../../../src/worlds/compose/images/registry/credentials.ts';
import { project } from '../../node/project.ts';
import { configOf, layerOf, sha256 } from './packed.ts';

const LAYER = layerOf({ name: 'file', text: 'content' });

/** The user's home directory during a test. */
let home: string;

beforeEach(() => {
  home = project({});
  for (const name of ['HOME', 'XDG_CONFIG_HOME', 'XDG_RUNTIME_DIR', 'DOCKER_CONFIG']) vi.stubEnv(name, home);
  for (const name of ['HTTPS_PROXY', 'NO_PROXY', 'ALL_PROXY'].flatMap((one) => [one, one.toLowerCase()]))
    vi.stubEnv(name, '');
  return () => void vi.unstubAllEnvs();
});

function writeInHome(path: string, content: string | Buffer): void {
  mkdirSync(join(home, path, '..'), { recursive: true });
  writeFileSync(join(home, path), content);
}

/** Serves one image, as the tag `1` of any repository, behind an index in an index. */
function registry(): RequestListener {
  const parts = new Map<string, Buffer>();
  const put = (content: Buffer | object) => {
    const bytes = Buffer.isBuffer(content) ? content : Buffer.from(JSON.stringify(content));
    parts.set(sha256(bytes), bytes).set('1', bytes);
    return { digest: sha256(bytes), size: bytes.length };
  };
  put({ manifests: [put({ manifests: [put({ config: put(configOf([LAYER])), layers: [put(LAYER)] })] })] });
  return ({ url }, response) => void response.end(parts.get(url!.split('/').at(-1)!));
}

async function listen(server: Server): Promise<number> {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
  });
  return (server.address() as AddressInfo).port;
}

async function pulledFiles(name: string): Promise<string[]> {
  return readdirSync((await pullImage(new ImageCache(join(home, 'images'), false), name)).root);
}

/** Starts a proxy that connects every request to one local port. Returns the targets that it was asked for. */
async function startProxy(port: number): Promise<string[]> {
  const targets: string[] = [];
  const proxy = createServer().on('connect', ({ url }, client) => {
    targets.push(url!);
    const upstream = connect(port, '127.0.0.1');
    client.write('HTTP/1.1 200 OK\r\n\r\n');
    client
      .on('error', () => {})
      .pipe(upstream)
      .on('error', () => {})
      .pipe(client);
  });
  vi.stubEnv('HTTPS_PROXY', `127.0.0.1:${await listen(proxy)}`);
  return targets;
}

test('a pull goes through the proxy, with the CA and the client certificate of certs.d', async () => {
  const request =
    'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key -out cert -subj /CN=localhost';
  execFileSync('openssl', request.split(' '), { cwd: home, stdio: 'ignore' });
  const [key, cert] = [readFileSync(join(home, 'key')), readFileSync(join(home, 'cert'))];
  const targets = await startProxy(
    await listen(createSecureServer({ key, cert, ca: cert, requestCert: true }, registry())),
  );
  // Nothing listens on this port, so only the proxy can reach the registry.
  await expect(pulledFiles('localhost:1/app:1')).rejects.toThrow("localhost:1 can't be reached");
  for (const [name, content] of [
    ['ca.crt', cert],
    ['client.cert', cert],
    ['client.key', key],
  ] as const)
    writeInHome(`docker/certs.d/localhost:1/${name}`, content);
  expect(await pulledFiles('localhost:1/app:1')).toEqual(['file']);
  expect(new Set(targets)).toEqual(new Set(['localhost:1']));
});

test('a local registry is reached directly if the proxy rejects it', async () => {
  const proxy = createServer().on('connect', (_, client) => {
    client.on('error', () => {}).end('HTTP/1.1 403 Forbidden\r\n\r\n');
  });
  vi.stubEnv('HTTPS_PROXY', `127.0.0.1:${await listen(proxy)}`);
  const port = await listen(createServer(registry()));
  expect(await pulledFiles(`127.0.0.1:${port}/app:1`)).toEqual(['file']);
});

test('a pull survives a rate limit, an overloaded server, a reset and a broken download', async () => {
  const serve = registry();
  const failures = [429, 503, 'reset'];
  let isBroken = false;
  const port = await listen(
    createServer((request, response) => {
      const failure = failures.shift();
      if (failure === 'reset') request.socket.resetAndDestroy();
      else if (failure !== undefined) response.writeHead(Number(failure)).end('later');
      else if (!isBroken && request.url!.endsWith(sha256(LAYER))) {
        isBroken = true;
        response
          .writeHead(200, { 'content-length': LAYER.length })
          .write(LAYER.subarray(0, 100), () => request.socket.destroy());
      } else serve(request, response);
    }),
  );
  expect(await pulledFiles(`127.0.0.1:${port}/app:1`)).toEqual(['file']);
  expect([failures, isBroken]).toEqual([[], true]);
});

test("the target of a redirect gets its own token, and not the registry's password", async () => {
  const serve = registry();
  const logins: unknown[] = [];
  const other = await listen(
    createServer((request, response) => {
      const { authorization, host } = request.headers;
      if (request.url!.startsWith('/token')) {
        logins.push(authorization);
        response.end('{"token":"anonymous"}');
      } else if (authorization === 'Bearer anonymous') serve(request, response);
      else response.writeHead(401, { 'www-authenticate': `Bearer realm="http://${host}/token"` }).end();
    }),
  );
  const port = await listen(
    createServer(({ url }, response) => {
      response.writeHead(307, { location: `http://127.0.0.1:${other}${url}` }).end();
    }),
  );
  const auths = { [`127.0.0.1:${port}`]: { auth: btoa('ann:secret') } };
  writeInHome('config.json', JSON.stringify({ auths }));
  expect(await pulledFiles(`127.0.0.1:${port}/app:1`)).toEqual(['file']);
  expect(logins).toEqual([undefined]);
});

test('images of Docker Hub come from the first mirror that has them', async () => {
  // Keeps a fallback to Docker Hub on this machine.
  const targets = await startProxy(1);
  const mirrors = [
    await listen(createServer((_, response) => response.writeHead(404).end())),
    await listen(createServer(registry())),
  ];
  writeInHome(
    'docker/daemon.json',
    JSON.stringify({ 'registry-mirrors': mirrors.map((port) => `http://127.0.0.1:${port}/`) }),
  );
  expect(await pulledFiles('app:1')).toEqual(['file']);
  expect(targets).toEqual([]);
});

test("Podman's logins apply to their registry or namespace", async () => {
  const login = (user: string) => ({ auth: btoa(`${user}:secret`) });
  const auths = {
    'registry.test/team': login('team'),
    'registry.test': login('all'),
    'docker.io': login('hub'),
    'other.test/team': login('other'),
  };
  writeInHome('containers/auth.json', JSON.stringify({ auths }));
  const names = ['registry.test/team/app', 'registry.test/teams/app', 'redis', 'other.test/app'];
  const found = await Promise.all(names.map((name) => credentialsFor(parseReference(name))));
  expect(found).toMatchObject([{ user: 'team' }, { user: 'all' }, { user: 'hub' }, undefined]);
});

test('the lowest variant of the architecture is chosen', () => {
  const entry = (architecture: string, variant?: string) => ({
    ...{ digest: `${architecture} ${variant}`, size: 1 },
    platform: { os: 'linux', architecture, ...(variant && { variant }) },
  });
  const manifests = [
    entry('amd64', 'v4'),
    entry('amd64'),
    entry('amd64', 'v2'),
    entry('arm64', 'v9'),
    entry('aarch64', 'v8'),
  ];
  expect(['amd64', 'arm64'].map((one) => chooseManifest({ manifests }, one).digest)).toEqual([
    'amd64 undefined',
    'aarch64 v8',
  ]);
});
