import { UsageError } from '../../../core/errors/usage-error.ts';

/** A parsed image name, with Docker's defaults filled in. */
export interface ImageReference {
  /** The registry's host and port, such as `docker.io` or `registry:5000`. */
  readonly registry: string;
  /** The path within the registry, such as `library/postgres`. */
  readonly repository: string;
  /** Null if the name has only a digest. */
  readonly tag: string | null;
  /** `sha256:...` */
  readonly digest: string | null;
  /** The shortest name, without tag and digest, such as `postgres`. */
  readonly short: string;
}

export const DOCKER_HUB = 'docker.io';

const DIGEST = /^sha256:[0-9a-f]{64}$/;
const TAG = /^\w[\w.-]{0,127}$/;
const PATH = /^[a-z0-9]+(?:(?:\.|__?|-+)[a-z0-9]+)*$/;
const HOST = /^(?:\[[0-9a-f:]+\]|[a-z0-9]+(?:[.-]+[a-z0-9]+)*)(?::\d{1,5})?$/i;

/**
 * Parses `postgres`, `postgres:15` or `registry:5000/shop/api:2@sha256:...` as Docker does. Throws a `UsageError` for
 * an invalid name.
 */
export function parseReference(name: string): ImageReference {
  const fail = (why: string): never => {
    throw new UsageError(`${JSON.stringify(name)} is not a valid image name: ${why}`);
  };
  if (/^[./~]|\.(tar|tar\.gz|tgz)$/.test(name))
    fail(`load it with momus images load ${name}, and name the image`);
  const [nameAndTag = '', digest = null, ...extra] = name.split('@');
  if (extra.length > 0 || (digest !== null && !DIGEST.test(digest)))
    fail('a digest is sha256: and 64 hexadecimal digits');
  const colon = nameAndTag.lastIndexOf(':');
  // A colon before the last slash introduces the registry's port.
  const hasTag = colon > nameAndTag.lastIndexOf('/');
  const tag = hasTag ? nameAndTag.slice(colon + 1) : null;
  if (tag !== null && !TAG.test(tag)) fail('its tag may have letters, digits, _, . and -');
  const [first = '', ...rest] = (hasTag ? nameAndTag.slice(0, colon) : nameAndTag).split('/');
  const hasRegistry = rest.length > 0 && (/[.:]/.test(first) || first === 'localhost' || /[A-Z]/.test(first));
  if (hasRegistry && !HOST.test(first)) fail(`${first} is not a valid host name`);
  const path = hasRegistry ? rest : [first, ...rest];
  if (!path.every((part) => PATH.test(part)))
    fail('it may have lower-case letters and digits, and between them ., _ and -');
  const registry = hasRegistry && first !== 'index.docker.io' ? first : DOCKER_HUB;
  const isOfficial =
    registry === DOCKER_HUB && (path.length === 1 || (path.length === 2 && path[0] === 'library'));
  const repository = isOfficial ? `library/${path.at(-1)}` : path.join('/');
  return {
    registry,
    repository,
    tag: tag ?? (digest === null ? 'latest' : null),
    digest,
    short: isOfficial ? path.at(-1)! : registry === DOCKER_HUB ? repository : `${registry}/${repository}`,
  };
}

/**
 * Normalizes an image name for the cache: `docker.io/library/postgres` becomes `postgres:latest`. An ID is unchanged.
 */
export function canonicalName(name: string): string {
  if (DIGEST.test(name)) return name;
  const { short, tag, digest } = parseReference(name);
  return digest === null ? `${short}:${tag}` : `${short}@${digest}`;
}

/** Whether two names mean the same repository, such as `postgres` and `docker.io/library/postgres`. */
export function isSameRepository(a: ImageReference, b: ImageReference): boolean {
  return a.short === b.short;
}
