import type { RemoteHost } from './remote-host.ts';

/** First of the ports that Linux gives to programs which ask for any: the next start gets another. */
const EPHEMERAL = 32_768;

/** A listening socket in /proc/net/tcp: its address and port in hexadecimal digits, and the state 0A. */
const LISTENING = /^ *\d+: ([\dA-F]+):([\dA-F]{4}) \S+ 0A /gm;

/** 127.0.0.0/8, also within IPv6, and ::1, each word with its low byte first. */
const LOOPBACK = /^((0{16}FFFF0000)?\w{6}7F|0{24}01000000)$/;

/** The fixed TCP ports at which a host listens for others; none where its network is gone, as that of a killed container. */
export async function openPorts({ remote, session }: RemoteHost): Promise<number[]> {
  const sockets = await session.run(
    `(${remote.inNetwork('cat /proc/net/tcp /proc/net/tcp6')}) 2>/dev/null; :`,
  );
  const ports = [...sockets.matchAll(LISTENING)]
    .filter(([, address]) => !LOOPBACK.test(address!))
    .map(([, , port]) => Number.parseInt(port!, 16));
  return [...new Set(ports)].filter((port) => port < EPHEMERAL);
}
