import type { ImageReference } from '../reference.ts';
import { type Credentials, credentialsFor } from './credentials.ts';
import { asRegistryError, RegistryError } from './registry-error.ts';
import type { RegistryClient, Reply } from './request.ts';

/** The OAuth client ID that Momus sends. */
const CLIENT_ID = 'momus';

/** A parsed `WWW-Authenticate` header, such as `Bearer realm="https://...",service="...",scope="..."`. */
interface Challenge {
  readonly scheme: string;
  readonly parameters: Readonly<Record<string, string>>;
}

/**
 * Answers a `WWW-Authenticate` challenge with the value of an `Authorization` header (Docker registry token
 * authentication). `addresses` are the origins at which the registry has responded. Rejects with a `RegistryError`.
 */
export async function authorize(
  challenge: string,
  reference: ImageReference,
  addresses: readonly string[],
  client: RegistryClient,
): Promise<string> {
  const { registry, repository } = reference;
  const { scheme, parameters } = readChallenge(challenge);
  const credentials = await credentialsFor(reference);
  if (scheme === 'basic') {
    if (credentials === undefined || !('user' in credentials))
      throw new RegistryError(`${registry} requires a password: docker login ${registry}`);
    return basic(credentials);
  }
  if (scheme !== 'bearer' || parameters.realm === undefined)
    throw new RegistryError(`${registry} requires an unsupported authentication scheme: ${challenge}`);
  const realm = new URL(parameters.realm);
  const allowsHttp = addresses.some((address) => address.startsWith('http:'));
  if (realm.protocol !== 'https:' && !allowsHttp)
    throw new RegistryError(`${registry} issues tokens at ${realm.origin}, which is not encrypted`);
  const { service = registry, scope = `repository:${repository}:pull` } = parameters;
  const response = await getToken(realm, { service, scope }, credentials, client).catch((error) => {
    throw asRegistryError(error, realm.host);
  });
  const { token, access_token = token } = (await response.body.json().catch(() => ({}))) as {
    readonly token?: string;
    readonly access_token?: string;
  };
  if (response.statusCode !== 200 || access_token === undefined)
    throw new RegistryError(
      `${realm.host} issued no token for ${repository} (${response.statusCode}): docker login ${registry}`,
    );
  return `Bearer ${access_token}`;
}

function getToken(
  realm: URL,
  query: { readonly service: string; readonly scope: string },
  credentials: Credentials | undefined,
  client: RegistryClient,
): Promise<Reply> {
  if (credentials !== undefined && 'identityToken' in credentials) {
    const refresh_token = credentials.identityToken;
    const body = new URLSearchParams({
      grant_type: 'refresh_token',
      client_id: CLIENT_ID,
      refresh_token,
      ...query,
    });
    const headers = { 'content-type': 'application/x-www-form-urlencoded' };
    return client.send(realm, { method: 'POST', headers, body: body.toString() });
  }
  const url = new URL(realm);
  for (const [name, value] of Object.entries(query)) url.searchParams.set(name, value);
  const headers = credentials === undefined ? {} : { authorization: basic(credentials) };
  return client.send(url, { headers });
}

function basic({ user, password }: Extract<Credentials, { readonly user: string }>): string {
  return `Basic ${Buffer.from(`${user}:${password}`).toString('base64')}`;
}

function readChallenge(challenge: string): Challenge {
  const [scheme = ''] = challenge.split(' ', 1);
  const parameters = [...challenge.matchAll(/(\w+)="([^"]*)"/g)].map(([, name, value]) => [
    name!.toLowerCase(),
    value!,
  ]);
  return { scheme: scheme.toLowerCase(), parameters: Object.fromEntries(parameters) };
}
