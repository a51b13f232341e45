import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { rootCertificates, type SecureContextOptions } from 'node:tls';
import { configHome } from './addresses.ts';

/**
 * Reads the TLS settings for a host from Docker's and Podman's `certs.d` directories: CAs from `*.crt`, and a client
 * certificate from `*.cert` and `*.key`.
 */
export function certificatesFor(host: string): SecureContextOptions {
  const bases = [
    join(homedir(), '.docker'),
    join(configHome(), 'docker'),
    join(configHome(), 'containers'),
    '/etc/docker',
    '/etc/containers',
  ];
  const files = bases.flatMap((base) => filesIn(join(base, 'certs.d', host)));
  const authorities = files.filter((file) => file.endsWith('.crt'));
  const keyOf = (file: string) => file.replace(/\.cert$/, '.key');
  const client = files.find((file) => file.endsWith('.cert') && files.includes(keyOf(file)));
  // `ca` replaces the default CAs, so add the built-in CAs and NODE_EXTRA_CA_CERTS back.
  const extra = [process.env.NODE_EXTRA_CA_CERTS ?? ''].filter((file) => existsSync(file));
  const read = (file: string) => readFileSync(file, 'utf8');
  return {
    ...(authorities.length > 0 && { ca: [...rootCertificates, ...[...extra, ...authorities].map(read)] }),
    ...(client !== undefined && { cert: read(client), key: read(keyOf(client)) }),
  };
}

function filesIn(directory: string): string[] {
  try {
    return readdirSync(directory)
      .sort()
      .map((name) => join(directory, name));
  } catch {
    return [];
  }
}
