import { readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { UsageError } from '../../../../core/errors/usage-error.ts';
import { DOCKER_HUB, type ImageReference } from '../reference.ts';
import { configHome } from './addresses.ts';

/** Credentials for a registry. */
export type Credentials =
  | { readonly user: string; readonly password: string }
  /** A refresh token, which is exchanged for access tokens. */
  | { readonly identityToken: string };

interface Login {
  readonly auth?: string;
  readonly username?: string;
  readonly password?: string;
  readonly identitytoken?: string;
}

/** The file that `docker login` or `podman login` writes. */
interface ClientSettings {
  readonly auths?: Readonly<Record<string, Login>>;
  readonly credHelpers?: Readonly<Record<string, string>>;
  readonly credsStore?: string;
}

/** The key under which `docker login` stores Docker Hub's credentials. */
const DOCKER_HUB_KEY = 'https://index.docker.io/v1/';

/** The user name with which a credential helper marks an identity token. */
const TOKEN_USER_NAME = '<token>';

/** Timeout for a credential helper, which may prompt the user for a password. */
const HELPER_TIMEOUT_MS = 60_000;

/**
 * Looks up the credentials that `docker login` or `podman login` stored for a repository, in a file or a credential
 * helper. Returns undefined if there are none.
 */
export async function credentialsFor(reference: ImageReference): Promise<Credentials | undefined> {
  const { REGISTRY_AUTH_FILE, DOCKER_CONFIG, XDG_RUNTIME_DIR } = process.env;
  const files = [
    ...(REGISTRY_AUTH_FILE ? [REGISTRY_AUTH_FILE] : []),
    join(DOCKER_CONFIG || join(homedir(), '.docker'), 'config.json'),
    XDG_RUNTIME_DIR
      ? join(XDG_RUNTIME_DIR, 'containers/auth.json')
      : `/run/containers/${process.getuid?.()}/auth.json`,
    join(configHome(), 'containers/auth.json'),
  ];
  for (const file of files) {
    const credentials = await credentialsIn(clientSettings(file), reference);
    if (credentials !== undefined) return credentials;
  }
  return undefined;
}

async function credentialsIn(
  { auths = {}, credHelpers = {}, credsStore }: ClientSettings,
  { registry, repository }: ImageReference,
): Promise<Credentials | undefined> {
  const server = registry === DOCKER_HUB ? DOCKER_HUB_KEY : registry;
  const helper =
    credHelpers[registry === DOCKER_HUB ? 'docker.io' : registry] ?? credHelpers[server] ?? credsStore;
  const fromHelper = helper ? await queryHelper(helper, server) : undefined;
  if (fromHelper !== undefined) return fromHelper;
  // Podman also stores logins for a namespace or a repository. The longest match wins.
  const [scoped] = Object.keys(auths)
    .filter((name) => `${registry}/${repository}/`.startsWith(`${name}/`))
    .sort((a, b) => b.length - a.length);
  const name =
    scoped ??
    Object.keys(auths).find((key) => /^https?:|^[^/]+\/?$/.test(key) && hostOf(key) === hostOf(server));
  const entry = name === undefined ? undefined : auths[name];
  if (entry?.identitytoken) return { identityToken: entry.identitytoken };
  if (!entry?.auth)
    return entry?.username ? { user: entry.username, password: entry.password ?? '' } : undefined;
  const [user = '', ...password] = Buffer.from(entry.auth, 'base64').toString().split(':');
  return { user, password: password.join(':').replace(/\0+$/, '') };
}

function clientSettings(file: string): ClientSettings {
  let text: string;
  try {
    text = readFileSync(file, 'utf8');
  } catch {
    return {};
  }
  try {
    return JSON.parse(text) ?? {};
  } catch (cause) {
    throw new UsageError(`${file}: invalid JSON in the registry credentials file`, { cause });
  }
}

/** Strips the scheme and path that older clients included in a server's key. */
function hostOf(server: string): string {
  return server.replace(/^https?:\/\//, '').split('/')[0]!;
}

async function queryHelper(helper: string, server: string): Promise<Credentials | undefined> {
  const program = `docker-credential-${helper}`;
  const { stdout, failed, code } = await execa(program, ['get'], {
    input: server,
    timeout: HELPER_TIMEOUT_MS,
    reject: false,
  });
  if (code === 'ENOENT')
    throw new UsageError(
      `${program}, the credential helper named in ~/.docker/config.json, is not on the PATH`,
    );
  // The helper has no credentials for this registry.
  if (failed) return undefined;
  const { Username: user, Secret: secret } = JSON.parse(stdout) as { Username: string; Secret: string };
  return user === TOKEN_USER_NAME ? { identityToken: secret } : { user, password: secret };
}
