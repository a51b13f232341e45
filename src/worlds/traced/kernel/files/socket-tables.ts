import { readlinkSync } from 'node:fs';
import { DatagramDescription } from '../../descriptors/datagrams.ts';
import type { Description } from '../../descriptors/description.ts';
import { isSocket, type Socket } from '../../descriptors/socket.ts';
import { AF_INET, AF_INET6 } from '../../descriptors/socket-address.ts';
import { StreamDescription } from '../../descriptors/stream.ts';
import { USER } from '../user.ts';

/** A process and its descriptor table. */
export interface SocketHolder {
  readonly realId: number;
  readonly table: Iterable<readonly [fd: number, description: Description]>;
}

// States of sockets (net/tcp_states.h).
const TCP_ESTABLISHED = 1;
const TCP_CLOSE = 7;

type SocketKind = typeof StreamDescription | typeof DatagramDescription;

/** The files in /proc/net, and which sockets each lists. */
const TABLES: Readonly<Record<string, { readonly kind: SocketKind; readonly family: number }>> = {
  '/proc/net/tcp': { kind: StreamDescription, family: AF_INET },
  '/proc/net/tcp6': { kind: StreamDescription, family: AF_INET6 },
  '/proc/net/udp': { kind: DatagramDescription, family: AF_INET },
  '/proc/net/udp6': { kind: DatagramDescription, family: AF_INET6 },
};

export const SOCKET_TABLES: readonly string[] = Object.keys(TABLES);

const header = (remote: string) =>
  `  sl  local_address ${remote}   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode\n`;

/** Generates a socket table (proc(5)) for tools such as `ss`, `netstat` and `lsof`. `inode` maps a socket's real inode to its virtual inode. */
export function socketTable(
  path: string,
  holders: Iterable<SocketHolder>,
  inode: (real: bigint) => number,
): string {
  const { kind, family } = TABLES[path]!;
  const lines = new Map<number, string>();
  for (const { realId, table } of holders)
    for (const [fd, description] of table) {
      if (!(description instanceof kind) || !isSocket(description) || description.family !== family) continue;
      const state = stateOf(description);
      const [, real] = /^socket:\[(\d+)\]$/.exec(readlinkSync(`/proc/${realId}/fd/${fd}`)) ?? [];
      if (state === null || real === undefined) continue;
      const id = inode(BigInt(real));
      const { local, remote } = description;
      const endpoints = `${address(local)} ${address(remote ?? Buffer.alloc(local.length))} ${hex(state, 2)}`;
      lines.set(
        id,
        `${endpoints} 00000000:00000000 00:00000000 00000000 ${String(description.ownership?.user ?? USER).padStart(5)}        0 ${id} 1 0000000000000000 100 0 0 10 0\n`,
      );
    }
  const rows = [...lines.values()].map((line, i) => `${String(i).padStart(4)}: ${line}`).join('');
  return header(family === AF_INET ? 'rem_address' : 'remote_address') + rows;
}

/** Returns null for a closed or unused TCP socket, which Linux does not list. */
function stateOf(socket: Socket): number | null {
  if (!(socket instanceof StreamDescription)) return socket.remote === null ? TCP_CLOSE : TCP_ESTABLISHED;
  return socket.state === TCP_CLOSE ? null : socket.state;
}

/** Formats a `struct sockaddr` as /proc/net does: the address as hexadecimal words in host byte order, then the port. */
function address(bytes: Buffer): string {
  const [from, to] = bytes.length === 16 ? [4, 8] : [8, 24];
  let text = '';
  for (let at = from; at < to; at += 4) text += hex(bytes.readUInt32LE(at), 8);
  return `${text}:${hex(bytes.readUInt16BE(2), 4)}`;
}

function hex(value: number, digits: number): string {
  return value.toString(16).toUpperCase().padStart(digits, '0');
}
