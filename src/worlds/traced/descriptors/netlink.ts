import { LOOPBACK6 } from '../../sim/sockets/address.ts';
import { ERRNO } from '../kernel/errno.ts';
import { broadcastOf, LOOPBACK_INDEX, type NetworkInterface } from '../kernel/interfaces.ts';
import { Description, POLLIN, POLLOUT } from './description.ts';
import type { Socket } from './socket.ts';
import { AF_INET, AF_INET6, bytesOfAddress } from './socket-address.ts';

export const AF_NETLINK = 16;

// Messages of rtnetlink(7).
const NLMSG_ERROR = 2;
const NLMSG_DONE = 3;
const RTM_NEWLINK = 16;
const RTM_GETLINK = 18;
const RTM_NEWADDR = 20;
const RTM_GETADDR = 22;
const RTM_GETROUTE = 26;
const NLM_F_MULTI = 2;
const NLMSG_HDRLEN = 16;

/** A routing socket (netlink(7)), through which programs list the machine's network interfaces and addresses. */
export class NetlinkSocket extends Description implements Socket {
  readonly family = AF_NETLINK;
  readonly remote: Buffer;
  readonly lastFrom: Buffer;
  readonly local: Buffer;
  private readonly devices: readonly NetworkInterface[];
  private readonly port: number;
  private responses: Buffer[] = [];

  /** `port` is the netlink port ID to which responses are addressed. */
  constructor(devices: readonly NetworkInterface[], port: number) {
    super();
    this.devices = devices;
    this.port = port;
    this.local = netlinkAddress(port);
    this.remote = netlinkAddress(0);
    this.lastFrom = this.remote;
  }

  get ready(): number {
    return POLLOUT | (this.responses.length > 0 ? POLLIN : 0);
  }

  override get readable(): number {
    return this.responses[0]?.length ?? 0;
  }

  read(limit: number): Uint8Array | number {
    const response = this.peek(limit);
    this.responses.shift();
    return response;
  }

  peek(limit: number): Uint8Array | number {
    return this.responses[0]?.subarray(0, limit) ?? ERRNO.EAGAIN;
  }

  write(bytes: Uint8Array): number {
    const request = Buffer.from(bytes);
    if (request.length < NLMSG_HDRLEN) return ERRNO.EINVAL;
    const [type, sequence] = [request.readUInt16LE(4), request.readUInt32LE(8)];
    const message = (kind: number, ...parts: readonly Uint8Array[]): Buffer => {
      const header = Buffer.alloc(NLMSG_HDRLEN);
      const content = Buffer.concat([header, ...parts]);
      content.writeUInt32LE(content.length, 0);
      content.writeUInt16LE(kind, 4);
      content.writeUInt16LE(kind === NLMSG_ERROR ? 0 : NLM_F_MULTI, 6);
      content.writeUInt32LE(sequence, 8);
      content.writeUInt32LE(this.port, 12);
      return content;
    };
    const { devices } = this;
    if (type === RTM_GETLINK)
      this.responses.push(Buffer.concat(devices.map((device) => message(RTM_NEWLINK, linkMessage(device)))));
    else if (type === RTM_GETADDR)
      this.responses.push(
        Buffer.concat(
          this.addressesOf(request[NLMSG_HDRLEN]).map((address) => message(RTM_NEWADDR, address)),
        ),
      );
    if ([RTM_GETLINK, RTM_GETADDR, RTM_GETROUTE].includes(type))
      this.responses.push(message(NLMSG_DONE, encodeInts(0)));
    else
      this.responses.push(
        message(NLMSG_ERROR, encodeInts(ERRNO.EOPNOTSUPP), request.subarray(0, NLMSG_HDRLEN)),
      );
    this.changed();
    return bytes.length;
  }

  /** The messages for the addresses of a family. Any other family selects all addresses. */
  private addressesOf(family: number | undefined): Buffer[] {
    const ipv4 = this.devices.map(addressMessage);
    if (family === AF_INET) return ipv4;
    return [...(family === AF_INET6 ? [] : ipv4), ipv6LoopbackMessage()];
  }

  bind(): number {
    return 0;
  }

  connect(): number {
    return 0;
  }

  send(bytes: Uint8Array): number {
    return this.write(bytes);
  }

  shutdown(): number {
    return ERRNO.EOPNOTSUPP;
  }

  takeError(): number {
    return 0;
  }

  protected close(): void {}
}

// Interface counters (`struct rtnl_link_stats64`), which metrics exporters expect. They are always 0.
const IFLA_STATS = 7;
const IFLA_STATS64 = 23;
const NO_TRAFFIC = new Uint8Array(192);

/** A `struct ifinfomsg` and the interface's attributes. */
function linkMessage(device: NetworkInterface): Buffer {
  const fixedPart = Buffer.alloc(16);
  fixedPart.writeUInt16LE(device.kind, 2);
  fixedPart.writeInt32LE(device.index, 4);
  fixedPart.writeUInt32LE(device.flags, 8);
  return Buffer.concat([
    fixedPart,
    attribute(1, device.hardwareAddress), // IFLA_ADDRESS
    attribute(2, new Uint8Array(6).fill(device.name === 'lo' ? 0 : 0xff)), // IFLA_BROADCAST
    attribute(3, Buffer.from(`${device.name}\0`)), // IFLA_IFNAME
    attribute(4, encodeInts(device.mtu)), // IFLA_MTU
    attribute(IFLA_STATS, NO_TRAFFIC.subarray(0, 96)),
    attribute(IFLA_STATS64, NO_TRAFFIC),
  ]);
}

const IFA_F_PERMANENT = 0x80;
const RT_SCOPE_HOST = 254;

/** Like `addressMessage`, for ::1, which is a machine's only IPv6 address. */
function ipv6LoopbackMessage(): Buffer {
  const fixedPart = Buffer.of(AF_INET6, 128, IFA_F_PERMANENT, RT_SCOPE_HOST, LOOPBACK_INDEX, 0, 0, 0);
  return Buffer.concat([fixedPart, attribute(1, bytesOfAddress(AF_INET6, LOOPBACK6))]); // IFA_ADDRESS
}

/** A `struct ifaddrmsg` and the address attributes. */
function addressMessage(device: NetworkInterface): Buffer {
  const fixedPart = Buffer.of(
    AF_INET,
    device.prefix,
    IFA_F_PERMANENT,
    device.name === 'lo' ? RT_SCOPE_HOST : 0,
    device.index,
    0,
    0,
    0,
  );
  return Buffer.concat([
    fixedPart,
    attribute(1, device.address), // IFA_ADDRESS
    attribute(2, device.address), // IFA_LOCAL
    ...(device.name === 'lo' ? [] : [attribute(4, broadcastOf(device))]), // IFA_BROADCAST
    attribute(3, Buffer.from(`${device.name}\0`)), // IFA_LABEL
  ]);
}

/** A `struct rtattr` and its value, padded to a multiple of 4 bytes. */
function attribute(type: number, value: Uint8Array): Buffer {
  const bytes = Buffer.alloc(4 + Math.ceil(value.length / 4) * 4);
  bytes.writeUInt16LE(4 + value.length, 0);
  bytes.writeUInt16LE(type, 2);
  bytes.set(value, 4);
  return bytes;
}

function encodeInts(...values: readonly number[]): Buffer {
  return Buffer.from(Int32Array.from(values).buffer);
}

/** `struct sockaddr_nl`. */
function netlinkAddress(port: number): Buffer {
  return Buffer.from(Uint32Array.of(AF_NETLINK, port, 0).buffer);
}
