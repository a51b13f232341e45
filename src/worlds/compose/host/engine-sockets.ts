import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { basename, relative } from 'node:path';

/** Folder with one for each user who is here. */
const USERS = '/run/user';

/** Where container engines listen. */
const PLACES = [
  ...['docker.sock', 'podman/podman.sock', 'containerd/containerd.sock', 'crio/crio.sock'].map(
    (name) => `/run/${name}`,
  ),
  ...(existsSync(USERS) ? readdirSync(USERS) : []).flatMap((user) =>
    ['docker.sock', 'podman/podman.sock'].map((name) => `${USERS}/${user}/${name}`),
  ),
];

/** Whether a path, which may be a link, leads to the socket of an engine. */
export function isEngineSocket(path: string): boolean {
  const real = existsSync(path) ? realpathSync(path) : path;
  return [path, real].some((one) => /^(docker|podman|containerd|crio)\.sock$/.test(basename(one)));
}

/** Sockets of engines in a folder or below it, as paths from there: who may use one has all rights over this machine. */
export function engineSocketsIn(folder: string): string[] {
  const [, own] = /^unix:\/\/(.+)$/.exec(process.env.DOCKER_HOST ?? '') ?? [];
  const real = realpathSync(folder);
  const found = [...PLACES, ...(own === undefined ? [] : [own])]
    .filter((path) => existsSync(path))
    .map((path) => relative(real, realpathSync(path)));
  return [...new Set(found)].filter((path) => path !== '' && !path.startsWith('..'));
}
