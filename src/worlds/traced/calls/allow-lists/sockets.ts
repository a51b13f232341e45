import { ERRNO } from '../../kernel/errno.ts';
import { AllowList, type Classification, type Constants } from './allow-list.ts';

// Levels of socket options and control messages.
export const [SOL_IP, SOL_SOCKET, SOL_TCP, SOL_UDP, SOL_IPV6, SOL_NETLINK] = [0, 1, 6, 17, 41, 270];

/** Combines a level with an option or with the type of a control message. */
export const keyOf = (level: number, option: number): number => level * 0x1_0000 + (option >>> 0);

type Groups = Omit<Classification, 'errno' | 'errnos'>;

/** Merges the constants of several levels, each keyed by `keyOf`. */
function byLevel(levels: Readonly<Record<number, Groups>>): Groups {
  const merged = (group: keyof Groups): Constants =>
    Object.fromEntries(
      Object.entries(levels).flatMap(([level, groups]) =>
        Object.entries(groups[group] ?? {}).map(([name, value]) => [name, keyOf(Number(level), value)]),
      ),
    );
  return {
    supported: merged('supported'),
    harmless: merged('harmless'),
    optional: merged('optional'),
    missed: merged('missed'),
  };
}

export const SOCKET_OPTIONS = new AllowList('socket option', 'choice', {
  ...byLevel({
    [SOL_SOCKET]: {
      supported: {
        ...{ SO_REUSEADDR: 2, SO_TYPE: 3, SO_ERROR: 4, SO_BROADCAST: 6, SO_KEEPALIVE: 9, SO_LINGER: 13 },
        ...{ SO_REUSEPORT: 15, SO_PASSCRED: 16, SO_PEERCRED: 17, SO_SNDLOWAT: 19, SO_ACCEPTCONN: 30 },
        ...{ SO_RCVTIMEO: 20, SO_SNDTIMEO: 21, SO_RCVTIMEO_NEW: 66, SO_SNDTIMEO_NEW: 67 },
        ...{ SO_TIMESTAMP: 29, SO_TIMESTAMPNS: 35, SO_TIMESTAMP_NEW: 63, SO_TIMESTAMPNS_NEW: 64 },
        ...{ SO_SNDBUF: 7, SO_RCVLOWAT: 18, SO_PROTOCOL: 38, SO_DOMAIN: 39 },
      },
      // Receive buffers keep their size. There is one subnet, no urgent data and no security module.
      harmless: {
        ...{ SO_DEBUG: 1, SO_DONTROUTE: 5, SO_RCVBUF: 8, SO_OOBINLINE: 10, SO_NO_CHECK: 11 },
        ...{ SO_PRIORITY: 12, SO_BSDCOMPAT: 14, SO_PASSSEC: 34, SO_BUSY_POLL: 46 },
        ...{ SO_MAX_PACING_RATE: 47, SO_INCOMING_CPU: 49 },
      },
      optional: {
        ...{ SO_PEERSEC: 31, SO_SNDBUFFORCE: 32, SO_RCVBUFFORCE: 33, SO_MARK: 36 },
        ...{ SO_TIMESTAMPING: 37, SO_RXQ_OVFL: 40, SO_PEEK_OFF: 42, SO_MEMINFO: 55, SO_COOKIE: 57 },
        ...{ SO_PEERGROUPS: 59, SO_ZEROCOPY: 60, SO_TXTIME: 61, SO_INCOMING_NAPI_ID: 56 },
      },
      missed: {
        ...{ SO_BINDTODEVICE: 25, SO_BINDTOIFINDEX: 62, SO_ATTACH_FILTER: 26, SO_ATTACH_BPF: 50 },
        ...{ SO_ATTACH_REUSEPORT_CBPF: 51, SO_ATTACH_REUSEPORT_EBPF: 52 },
      },
    },
    [SOL_TCP]: {
      supported: { TCP_KEEPIDLE: 4, TCP_KEEPINTVL: 5, TCP_KEEPCNT: 6, TCP_INFO: 11, TCP_USER_TIMEOUT: 18 },
      // These change only when and in which segments data is sent. Fast Open falls back to the usual handshake.
      harmless: {
        ...{ TCP_NODELAY: 1, TCP_MAXSEG: 2, TCP_CORK: 3, TCP_LINGER2: 8, TCP_DEFER_ACCEPT: 9 },
        ...{ TCP_WINDOW_CLAMP: 10, TCP_QUICKACK: 12, TCP_CONGESTION: 13, TCP_NOTSENT_LOWAT: 25 },
        ...{ TCP_THIN_LINEAR_TIMEOUTS: 16, TCP_THIN_DUPACK: 17, TCP_FASTOPEN: 23, TCP_FASTOPEN_CONNECT: 30 },
      },
      optional: { TCP_SYNCNT: 7, TCP_SAVE_SYN: 27, TCP_ULP: 31, TCP_ZEROCOPY_RECEIVE: 35, TCP_INQ: 36 },
      missed: { TCP_MD5SIG: 14, TCP_REPAIR: 19 },
    },
    [SOL_UDP]: {
      supported: { UDP_SEGMENT: 103 },
      // Linux may deliver datagrams without coalescing them.
      harmless: { UDP_GRO: 104 },
      missed: { UDP_CORK: 1, UDP_ENCAP: 100 },
    },
    [SOL_IP]: {
      supported: {
        ...{ IP_TOS: 1, IP_TTL: 2, IP_PKTINFO: 8, IP_RECVTTL: 12, IP_RECVTOS: 13, IP_FREEBIND: 15 },
        ...{ IP_MULTICAST_IF: 32, IP_MULTICAST_TTL: 33, IP_MULTICAST_LOOP: 34 },
        ...{ IP_ADD_MEMBERSHIP: 35, IP_DROP_MEMBERSHIP: 36, MCAST_JOIN_GROUP: 42, MCAST_LEAVE_GROUP: 45 },
      },
      // The error queue stays empty, as if ICMP messages were lost. glibc's resolver fails if IP_RECVERR is refused.
      harmless: {
        ...{ IP_OPTIONS: 4, IP_MTU_DISCOVER: 10, IP_RECVERR: 11, IP_MINTTL: 21 },
        ...{ IP_BIND_ADDRESS_NO_PORT: 24, IP_MULTICAST_ALL: 49 },
      },
      optional: { IP_MTU: 14, IP_RECVORIGDSTADDR: 20, SO_ORIGINAL_DST: 80 },
      missed: {
        ...{ IP_TRANSPARENT: 19, IP_BLOCK_SOURCE: 38, IP_ADD_SOURCE_MEMBERSHIP: 39 },
        ...{ MCAST_BLOCK_SOURCE: 43, MCAST_JOIN_SOURCE_GROUP: 46 },
      },
    },
    [SOL_IPV6]: {
      supported: {
        ...{ IPV6_UNICAST_HOPS: 16, IPV6_V6ONLY: 26, IPV6_RECVPKTINFO: 49, IPV6_RECVHOPLIMIT: 51 },
        ...{ IPV6_RECVTCLASS: 66, IPV6_TCLASS: 67 },
      },
      // The only IPv6 address is ::1. Java sets the multicast options on every datagram socket.
      harmless: {
        ...{
          IPV6_MULTICAST_IF: 17,
          IPV6_MULTICAST_HOPS: 18,
          IPV6_MULTICAST_LOOP: 19,
          IPV6_MULTICAST_ALL: 29,
        },
        ...{ IPV6_MTU_DISCOVER: 23, IPV6_MTU: 24, IPV6_RECVERR: 25, IPV6_FLOWINFO_SEND: 33 },
        ...{ IPV6_RECVPATHMTU: 60, IPV6_DONTFRAG: 62, IPV6_AUTOFLOWLABEL: 70, IPV6_ADDR_PREFERENCES: 72 },
      },
      optional: { IPV6_RECVORIGDSTADDR: 74, IPV6_FREEBIND: 78 },
      missed: { IPV6_ADD_MEMBERSHIP: 20, 'MCAST_JOIN_GROUP for IPv6': 42, IPV6_TRANSPARENT: 75 },
    },
    [SOL_NETLINK]: {
      supported: {},
      // Interfaces never change, so there are no notifications.
      harmless: {
        ...{ NETLINK_ADD_MEMBERSHIP: 1, NETLINK_DROP_MEMBERSHIP: 2, NETLINK_NO_ENOBUFS: 5 },
        ...{ NETLINK_CAP_ACK: 10, NETLINK_EXT_ACK: 11 },
      },
      optional: { NETLINK_PKTINFO: 3, NETLINK_GET_STRICT_CHK: 12 },
    },
  }),
  errno: ERRNO.ENOPROTOOPT,
  errnos: { SO_SNDBUFFORCE: ERRNO.EPERM, SO_RCVBUFFORCE: ERRNO.EPERM, SO_MARK: ERRNO.EPERM },
});

/** The control messages of sendmsg(2). */
export const CONTROL_MESSAGES = new AllowList('control message', 'choice', {
  ...byLevel({
    [SOL_SOCKET]: {
      supported: { SCM_RIGHTS: 1, SCM_CREDENTIALS: 2 },
      optional: { SO_MARK: 36, SO_TIMESTAMPING: 37, SCM_TXTIME: 61 },
    },
    [SOL_UDP]: { supported: { UDP_SEGMENT: 103 } },
    [SOL_IP]: { supported: { IP_TOS: 1, IP_TTL: 2, IP_PKTINFO: 8 } },
    [SOL_IPV6]: {
      supported: { IPV6_PKTINFO: 50, IPV6_HOPLIMIT: 52, IPV6_TCLASS: 67 },
      harmless: { IPV6_DONTFRAG: 62 },
    },
  }),
  errno: ERRNO.EINVAL,
});

/** The flags of the send(2) and recv(2) families. Like Linux, each family ignores the flags of the other. */
export const MESSAGE_FLAGS = new AllowList('message flag', 'flags', {
  supported: {
    // The handlers refuse to send with MSG_OOB, so there is never urgent data to receive.
    ...{ MSG_OOB: 0x1, MSG_PEEK: 0x2, MSG_TRUNC: 0x20, MSG_DONTWAIT: 0x40, MSG_WAITALL: 0x100 },
    ...{ MSG_ERRQUEUE: 0x2000, MSG_NOSIGNAL: 0x4000, MSG_MORE: 0x8000, MSG_WAITFORONE: 0x1_0000 },
    MSG_CMSG_CLOEXEC: 0x4000_0000,
  },
  // Linux ignores MSG_ZEROCOPY without SO_ZEROCOPY, which is refused.
  harmless: {
    ...{ MSG_DONTROUTE: 0x4, MSG_CTRUNC: 0x8, MSG_EOR: 0x80, MSG_CONFIRM: 0x800, MSG_BATCH: 0x4_0000 },
    MSG_ZEROCOPY: 0x400_0000,
  },
  optional: { MSG_FASTOPEN: 0x2000_0000 },
  errno: ERRNO.EOPNOTSUPP,
});

/** The protocols of IPv4 and IPv6 sockets. */
export const IP_PROTOCOLS = new AllowList('IP protocol', 'choice', {
  supported: { IPPROTO_IP: 0, IPPROTO_TCP: 6, IPPROTO_UDP: 17 },
  // Go's listeners try MPTCP first.
  optional: { IPPROTO_MPTCP: 262 },
  missed: { IPPROTO_ICMP: 1, IPPROTO_ICMPV6: 58, IPPROTO_SCTP: 132, IPPROTO_UDPLITE: 136 },
  errno: ERRNO.EPROTONOSUPPORT,
});
