import { UsageError } from '../../../core/errors/usage-error.ts';
import { didYouMean } from '../../../core/text/did-you-mean.ts';
import { inQuotes } from '../../../core/text/in-quotes.ts';
import { own } from '../../../core/world/own.ts';
import { containerRemote } from './containers.ts';
import { podRemote } from './pods.ts';
import type { HostUrl, Parameter, Remote, TransportParts } from './remote.ts';
import { sshRemote } from './ssh.ts';

/** The transports by URL scheme, with the parameters that they accept besides `address` and `clients`. */
const TRANSPORTS: Readonly<
  Record<
    string,
    { readonly open: (hostUrl: HostUrl) => TransportParts; readonly extraParameters?: readonly Parameter[] }
  >
> = {
  ssh: { open: sshRemote, extraParameters: ['data'] },
  docker: { open: containerRemote('docker') },
  podman: { open: containerRemote('podman') },
  kubectl: { open: podRemote, extraParameters: ['context', 'namespace', 'container'] },
};

/**
 * Whether an address is a URL through which Momus can access the host, such as `ssh://db1.test`, as opposed to a client
 * address such as `db1.test:3000`.
 */
export function isRemote(address: unknown): boolean {
  return typeof address === 'string' && address.includes('://');
}

/** Parses a host URL such as `ssh://root@db1.test`, `docker://shop-api-1` or `kubectl://pod/db-0`. Does not connect. */
export function remoteAt(url: string): Remote {
  const [scheme = ''] = url.split('://');
  const transport = own(TRANSPORTS, scheme);
  const schemes = Object.keys(TRANSPORTS);
  if (transport === undefined)
    throw new UsageError(
      `${inQuotes(url)}: hosts are reached by ${schemes.map((name) => `${name}://`).join(', ')}${didYouMean(scheme, schemes)}`,
    );
  let parts: URL;
  try {
    parts = new URL(url);
  } catch (cause) {
    throw new UsageError(`${inQuotes(url)} is not a valid host address`, { cause });
  }
  const { hostname, username, port, pathname, searchParams, password } = parts;
  // A name that starts with a dash would be parsed as a command-line option.
  if (hostname === '' || /^-/.test(decodeURIComponent(hostname)) || username.startsWith('-'))
    throw new UsageError(`${inQuotes(url)} names no host`);
  if (password !== '') throw new UsageError('a host address must not contain a password: use an ssh key');
  const allowed = ['address', 'clients', ...(transport.extraParameters ?? [])];
  for (const name of searchParams.keys())
    if (!allowed.includes(name))
      throw new UsageError(`${inQuotes(url)}: unknown parameter "${name}"${didYouMean(name, allowed)}`);
  const parameters: HostUrl['parameters'] = Object.fromEntries(searchParams);
  const { clients, data } = parameters;
  if (data !== undefined && !data.startsWith('/'))
    throw new UsageError(
      `${inQuotes(url)}: "data" must be the absolute path of a directory, as in /var/lib/etcd`,
    );
  const hostUrl = {
    url,
    port,
    parameters,
    host: decodeURIComponent(hostname).replace(/^\[(.*)\]$/, '$1'),
    user: decodeURIComponent(username),
    path: decodeURIComponent(pathname.slice(1)),
  };
  return { url, clients, data, ...transport.open(hostUrl) };
}
