import { readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { UsageError } from '../../../../core/errors/usage-error.ts';
import { DOCKER_HUB } from '../reference.ts';

/** The proof of who asks a registry. */
export type Credentials =
  | { readonly user: string; readonly password: string }
  /** Stands for user and password, and gets tokens. */
  | { readonly identityToken: string };

/** `config.json` of Docker's client, which `docker login` writes. */
interface ClientSettings {
  readonly auths?: Readonly<Record<string, { readonly auth?: string; readonly identitytoken?: string }>>;
  readonly credHelpers?: Readonly<Record<string, string>>;
  readonly credsStore?: string;
}

/** The name under which `docker login` keeps what belongs to Docker Hub. */
const HUB = 'https://index.docker.io/v1/';

/** The user name with which a helper marks an identity token. */
const IS_TOKEN = '<token>';

/** How long a helper may take, ms: it may ask the user for a password. */
const ANSWERS_WITHIN = 60_000;

/** Finds what `docker login` has kept for a registry, in its file or by the helper that this names; undefined: nothing. */
export async function credentialsFor(registry: string): Promise<Credentials | undefined> {
  const { auths = {}, credHelpers = {}, credsStore } = clientSettings();
  const server = registry === DOCKER_HUB ? HUB : registry;
  const helper =
    credHelpers[registry === DOCKER_HUB ? 'docker.io' : registry] ?? credHelpers[server] ?? credsStore;
  const kept = helper ? await askHelper(helper, server) : undefined;
  if (kept !== undefined) return kept;
  const [, entry] = Object.entries(auths).find(([name]) => hostOf(name) === hostOf(server)) ?? [];
  if (entry?.identitytoken) return { identityToken: entry.identitytoken };
  if (!entry?.auth) return undefined;
  const [user = '', ...password] = Buffer.from(entry.auth, 'base64').toString().split(':');
  return { user, password: password.join(':').replace(/\0+$/, '') };
}

function clientSettings(): ClientSettings {
  const file = join(process.env.DOCKER_CONFIG || join(homedir(), '.docker'), 'config.json');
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

/** The name of a server without scheme and path, which older clients wrote. */
function hostOf(server: string): string {
  return server.replace(/^https?:\/\//, '').split('/')[0]!;
}

async function askHelper(helper: string, server: string): Promise<Credentials | undefined> {
  const program = `docker-credential-${helper}`;
  const { stdout, failed, code } = await execa(program, ['get'], {
    input: server,
    timeout: ANSWERS_WITHIN,
    reject: false,
  });
  if (code === 'ENOENT')
    throw new UsageError(
      `${program}, the credential helper named in ~/.docker/config.json, is not on the PATH`,
    );
  // It has none for this registry.
  if (failed) return undefined;
  const { Username: user, Secret: secret } = JSON.parse(stdout) as { Username: string; Secret: string };
  return user === IS_TOKEN ? { identityToken: secret } : { user, password: secret };
}
