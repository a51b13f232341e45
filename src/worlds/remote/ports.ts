import type { RemoteHost } from './remote-host.ts';

/** The start of Linux's ephemeral port range. Ephemeral ports change when a program restarts, so they are ignored. */
const FIRST_EPHEMERAL_PORT = 32_768;

/** Matches a listening socket in /proc/net/tcp: address and port in hexadecimal, and the state 0A. */
const LISTENING = /^ *\d+: ([\dA-F]+):([\dA-F]{4}) \S+ 0A /gm;

/** Matches 127.0.0.0/8 (also IPv4-mapped) and ::1, in the little-endian words of /proc/net. */
const LOOPBACK = /^((0{16}FFFF0000)?\w{6}7F|0{24}01000000)$/;

/**
 * Lists the fixed, non-loopback TCP ports on which a host listens. Empty if its network is gone, as after a container
 * is killed.
 */
export async function openPorts({ remote, session }: RemoteHost): Promise<number[]> {
  const sockets = await session.run(
    `(${remote.inNetwork('cat /proc/net/tcp /proc/net/tcp6')}) 2>/dev/null; :`,
  );
  const ports = [...sockets.matchAll(LISTENING)]
    .filter(([, address]) => !LOOPBACK.test(address!))
    .map(([, , port]) => Number.parseInt(port!, 16));
  return [...new Set(ports)].filter((port) => port < FIRST_EPHEMERAL_PORT);
}
