import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { basename, relative } from 'node:path';

/** The parent of the per-user runtime directories. */
const USER_RUNTIME_ROOT = '/run/user';

/** The usual socket paths of container engines. */
const SOCKET_PATHS = [
  ...['docker.sock', 'podman/podman.sock', 'containerd/containerd.sock', 'crio/crio.sock'].map(
    (name) => `/run/${name}`,
  ),
  ...(existsSync(USER_RUNTIME_ROOT) ? readdirSync(USER_RUNTIME_ROOT) : []).flatMap((user) =>
    ['docker.sock', 'podman/podman.sock'].map((name) => `${USER_RUNTIME_ROOT}/${user}/${name}`),
  ),
];

/** Whether a path, or its symlink target, is named like a container engine's socket. */
export function isEngineSocket(path: string): boolean {
  const real = existsSync(path) ? realpathSync(path) : path;
  return [path, real].some((candidate) =>
    /^(docker|podman|containerd|crio)\.sock$/.test(basename(candidate)),
  );
}

/** Lists the engine sockets under a directory, as relative paths. Access to an engine socket gives full control of this machine. */
export function engineSocketsIn(folder: string): string[] {
  const [, configuredSocket] = /^unix:\/\/(.+)$/.exec(process.env.DOCKER_HOST ?? '') ?? [];
  const real = realpathSync(folder);
  const socketPaths = [...SOCKET_PATHS, ...(configuredSocket === undefined ? [] : [configuredSocket])]
    .filter((path) => existsSync(path))
    .map((path) => relative(real, realpathSync(path)));
  return [...new Set(socketPaths)].filter((path) => path !== '' && !path.startsWith('..'));
}
