import { isIPv6 } from 'node:net';
import { UsageError } from '../../../../core/errors/usage-error.ts';
import { inQuotes } from '../../../../core/text/in-quotes.ts';
import type { Place } from '../host-provider.ts';

/**
 * Parses the address that the user gave for a host, such as `localhost:3000`, `10.0.0.7`, `[::1]:5432` or
 * `db.example.com`.
 */
export function placeAt(name: string, address: unknown): Place {
  const text = String(address);
  if (isIPv6(text)) return { host: text };
  const [, bracketed, plain, port] = /^(?:\[([\da-f:.]+)\]|([^\s:/[\]]+))(?::(\d+))?$/i.exec(text) ?? [];
  const host = bracketed ?? plain;
  if (typeof address !== 'string' || host === undefined || Number(port ?? 1) > 65_535)
    throw new UsageError(
      `running.hosts: ${name} needs an address, with its port if it has one, as in 'localhost:3000'; got ${inQuotes(text)}`,
    );
  return port === undefined ? { host } : { host, port: Number(port) };
}
