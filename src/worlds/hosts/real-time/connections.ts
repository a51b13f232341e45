import dns from 'node:dns';
import { type NetConnectOpts, Socket } from 'node:net';
import { currentRun } from './current-run.ts';

let isPatched = false;

/** Patches `Socket.prototype.connect` and `dns.lookup`, so that a test's host names resolve in any client library. */
export function connectByHostNames(): void {
  if (isPatched) return;
  isPatched = true;
  const { connect } = Socket.prototype;
  Socket.prototype.connect = function (this: Socket, ...args: unknown[]) {
    return (connect as (...args: unknown[]) => Socket).apply(this, redirectArguments(args));
  } as typeof connect;
  const { lookup } = dns;
  // Needed for UDP, and for code that resolves names without connecting.
  dns.lookup = Object.assign(
    ((name: string, ...rest: unknown[]) =>
      (lookup as (...args: unknown[]) => void)(resolveHost(name), ...rest)) as typeof lookup,
    // Copy the original's properties, which `util.promisify` needs.
    lookup,
  );
  const { lookup: promiseLookup } = dns.promises;
  dns.promises.lookup = ((name: string, ...rest: []) =>
    promiseLookup(resolveHost(name), ...rest)) as typeof promiseLookup;
}

function resolveHost(name: string): string {
  return currentRun.getStore()?.placeOf(name)?.host ?? name;
}

/**
 * Rewrites the address in the arguments of `connect`. They are an options object, a port and host, or the normalized
 * array that Node's own modules pass.
 */
function redirectArguments(args: unknown[]): unknown[] {
  const [first, second, ...rest] = args;
  if (Array.isArray(first)) {
    first[0] = withResolvedHost(first[0]);
    return args;
  }
  if (typeof first === 'object' && first !== null)
    return [withResolvedHost(first as NetConnectOpts), ...args.slice(1)];
  if (typeof second !== 'string' || !isPort(first)) return args;
  return [withResolvedHost({ port: Number(first), host: second }), ...rest];
}

function isPort(value: unknown): boolean {
  return typeof value === 'number' || (typeof value === 'string' && /^\d+$/.test(value));
}

function withResolvedHost(options: NetConnectOpts): NetConnectOpts {
  if (!('port' in options) || options.host === undefined) return options;
  const place = currentRun.getStore()?.placeOf(options.host);
  return place === undefined ? options : { ...options, host: place.host, port: place.port ?? options.port };
}
