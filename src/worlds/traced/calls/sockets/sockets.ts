import { outside } from '../../../../core/determinism/thread-state.ts';
import { ANY } from '../../../sim/sockets/address.ts';
import { DatagramDescription } from '../../descriptors/datagrams.ts';
import { POLLIN } from '../../descriptors/description.ts';
import { AF_NETLINK, NetlinkSocket } from '../../descriptors/netlink.ts';
import { PacketSocket } from '../../descriptors/packet-socket.ts';
import { SOCK_DGRAM, SOCK_SEQPACKET, SOCK_STREAM } from '../../descriptors/paired-socket.ts';
import type { Socket } from '../../descriptors/socket.ts';
import { AF_INET, AF_INET6, AF_UNIX, AF_UNSPEC, canReach } from '../../descriptors/socket-address.ts';
import { StreamDescription } from '../../descriptors/stream.ts';
import { UnixDatagrams } from '../../descriptors/unix-datagrams.ts';
import { tryLstat } from '../../disk/real-files.ts';
import { ERRNO } from '../../kernel/errno.ts';
import { networkInterfaces } from '../../kernel/interfaces.ts';
import type { Outcome, Thread } from '../../kernel/kernel.ts';
import { W_OK } from '../../kernel/users/permissions.ts';
import { AT_FDCWD, CALL } from '../../trace/calls.ts';
import { IP_PROTOCOLS } from '../allow-lists/sockets.ts';
import { bindDescription } from '../descriptors.ts';
import { waitToRead, waitToWrite } from '../files/bytes.ts';
import { checkPath } from '../files/guarded-calls.ts';
import { recordCreator } from '../files/owners.ts';
import type { Handler, HandlerTable } from '../handler.ts';
import { unsupported } from '../unsupported.ts';
import { requiredAddress, writeAddress } from './addresses.ts';
import { bindsFreely, inheritOptions } from './options.ts';
import { creatorOf, socketHandler, typeOf } from './socket-handler.ts';

const SOCK_TYPE_MASK = 0xf;
const NETLINK_ROUTE = 0;

/** Builds a handler of accept(2). `flags` is the index of its flags argument. */
const accept = (flags: number | null): Handler =>
  socketHandler((thread, socket) => {
    if (!(socket instanceof StreamDescription)) return ERRNO.EOPNOTSUPP;
    const acceptFlags = flags === null ? 0 : thread.int(flags);
    const hasConnection = socket.isListening && (socket.ready & POLLIN) !== 0;
    // Allocate the descriptor first, so that the connection stays in the queue if no descriptor is free.
    const fd = hasConnection
      ? thread.native({ 0: socket.family, 1: typeOf(socket) | acceptFlags, 2: 0 }, CALL.socket)
      : 0;
    if (fd < 0) return fd;
    const accepted = socket.accept();
    if (typeof accepted === 'number')
      return accepted === ERRNO.EAGAIN && socket.blocks ? waitToRead(thread, socket) : accepted;
    accepted.owner = creatorOf(thread);
    accepted.setUser(thread);
    thread.isServer = true;
    inheritOptions(accepted, socket);
    bindDescription(thread, fd, accepted, acceptFlags);
    try {
      if (thread.argument(1) !== 0) writeAddress(thread, 1, accepted.remote);
    } catch (error) {
      thread.process.table.close(fd);
      thread.native({ 0: fd }, CALL.close);
      throw error;
    }
    thread.process.timeSlice.connected(fd);
    return fd;
  });

export const SOCKET_CALLS: HandlerTable = {
  socket(thread) {
    const [family, type, protocol] = [thread.int(0), thread.int(1), thread.int(2)];
    if (family === AF_NETLINK && protocol === NETLINK_ROUTE) {
      const { machine, id } = thread.process;
      return bindDescription(
        thread,
        thread.native(),
        new NetlinkSocket(networkInterfaces(machine.network.address), id),
        type,
      );
    }
    if (![AF_UNIX, AF_INET, AF_INET6].includes(family)) {
      const feature = family === AF_NETLINK ? `netlink protocol ${protocol}` : `socket family ${family}`;
      return unsupported(thread, feature, ERRNO.EAFNOSUPPORT);
    }
    const kind = type & SOCK_TYPE_MASK;
    const isPackets = kind === SOCK_SEQPACKET && family === AF_UNIX;
    if (family !== AF_UNIX && (kind === SOCK_STREAM || kind === SOCK_DGRAM))
      IP_PROTOCOLS.check(thread, protocol);
    const fd = thread.native();
    if (fd < 0) return fd;
    if (kind === SOCK_STREAM || kind === SOCK_DGRAM || isPackets)
      return bindDescription(thread, fd, newSocket(thread, kind, family), type);
    thread.native({ 0: fd }, CALL.close);
    return unsupported(thread, `socket type ${kind}`, ERRNO.EOPNOTSUPP);
  },
  bind: socketHandler((thread, socket) => {
    if (socket instanceof NetlinkSocket) return 0;
    const address = requiredAddress(thread, socket);
    if (socket.family !== AF_UNIX) {
      // Old programs omit the family when they bind to the wildcard address.
      const hasValidFamily =
        address.family !== AF_UNSPEC || (socket.family === AF_INET && address.address === ANY);
      const result = hasValidFamily ? socket.bind(address, socket.isV6Only ?? false) : ERRNO.EAFNOSUPPORT;
      // Such a program expects the address to move to its host, but addresses never change.
      return result === ERRNO.EADDRNOTAVAIL && bindsFreely(socket)
        ? unsupported(thread, 'IP_FREEBIND with a nonlocal address', result)
        : result;
    }
    if (socket.local.length > UNNAMED_LENGTH) return ERRNO.EINVAL;
    if (address.address === '') return autobind(socket);
    if (!address.address.startsWith('\0')) {
      const result = makeSocketFile(thread, address.address);
      if (result !== 0) return result;
    }
    return socket.bind(address, false);
  }),
  listen: socketHandler((thread, socket) => {
    if (!(socket instanceof StreamDescription)) return ERRNO.EOPNOTSUPP;
    const result = socket.listen(thread.int(1));
    if (result === 0 && socket.family !== AF_UNIX) thread.process.listens();
    thread.isServer ||= result === 0;
    return result;
  }),
  accept: accept(null),
  accept4: accept(3),
  connect: socketHandler((thread, socket) => {
    const to = requiredAddress(thread, socket);
    if (thread.done > 0 && socket instanceof StreamDescription) {
      const { connected } = socket;
      return connected === ERRNO.EINPROGRESS ? waitToConnect(thread, socket) : connected;
    }
    if (to.family === AF_UNIX) {
      const error = checkUnixTarget(thread, socket, to.address);
      if (error !== 0) return error;
    } else if (!canReach(socket.family, to.address)) return ERRNO.EAFNOSUPPORT;
    const result = socket.connect(to);
    if (socket instanceof StreamDescription) socket.setUser(thread);
    thread.process.timeSlice.connected(thread.int(0));
    // A blocking call that restarts after a signal waits for its earlier attempt.
    const isPending = result === ERRNO.EINPROGRESS || result === ERRNO.EALREADY;
    if (!isPending || !socket.blocks) return result;
    thread.done = 1;
    return waitToConnect(thread, socket);
  }),
  shutdown: socketHandler((thread, socket) => {
    const SHUT_RDWR = 2;
    const how = thread.int(1);
    return how < 0 || how > SHUT_RDWR ? ERRNO.EINVAL : socket.shutdown(how);
  }),
  getsockname: socketHandler((thread, socket) => {
    writeAddress(thread, 1, socket.local);
    return 0;
  }),
  getpeername: socketHandler((thread, socket) => {
    const { remote } = socket;
    if (remote === null) return ERRNO.ENOTCONN;
    writeAddress(thread, 1, remote);
    return 0;
  }),
};

function newSocket(thread: Thread, kind: number, family: number): Socket {
  const { machine } = thread.process;
  const { network } = machine;
  if (kind === SOCK_DGRAM)
    return family === AF_UNIX
      ? new UnixDatagrams(machine.mailboxes, creatorOf(thread))
      : new DatagramDescription(network, family);
  const socket = new (kind === SOCK_SEQPACKET ? PacketSocket : StreamDescription)(network, family);
  socket.owner = creatorOf(thread);
  return socket;
}

/** Blocks until the socket connects or SO_SNDTIMEO expires. After a timeout, the attempt continues in the background. */
function waitToConnect(thread: Thread, socket: Socket): Outcome {
  return thread.hasTimedOut ? ERRNO.EINPROGRESS : waitToWrite(thread, socket);
}

/** The address length of an unnamed Unix socket. */
const UNNAMED_LENGTH = 2;

/** Binds a Unix socket to a free abstract address (unix(7), "autobind"). */
function autobind(socket: Socket): number {
  for (let number = 1; ; number++) {
    const address = `\0${number.toString(16).padStart(5, '0')}`;
    const result = socket.bind({ family: AF_UNIX, address, port: 0 }, false);
    if (result !== ERRNO.EADDRINUSE) return result;
  }
}

/**
 * Checks the target of a Unix socket's connect(2). Returns an errno if its file is missing, read-only or of another socket type, and
 * otherwise 0.
 */
function checkUnixTarget(thread: Thread, socket: Socket, path: string): number {
  const { files, mailboxes, network } = thread.process.machine;
  const isStream = socket instanceof StreamDescription;
  if (!path.startsWith('\0')) {
    const S_IWUSR = 0o200;
    const stats = outside(() => tryLstat(files.realTarget(path)));
    if (stats === null) return ERRNO.ENOENT;
    if (files.owners === null && (stats.mode & S_IWUSR) === 0) return ERRNO.EACCES;
    checkPath(thread, path, (permissions, file) => permissions.access(file, W_OK));
  }
  const isOtherType = isStream
    ? mailboxes.at(path) !== undefined
    : typeof network.unix.listenerAt(path) !== 'string';
  return isOtherType ? ERRNO.EPROTOTYPE : 0;
}

/** Creates the real file of a Unix socket. */
function makeSocketFile(thread: Thread, path: string): number {
  const { files, mailboxes, page } = thread.process.machine;
  const SOCKET_FILE_MODE = 0o140777;
  checkPath(thread, path, (permissions, file) => permissions.make(file));
  outside(() => files.change(path, 'made'));
  const real = files.real(path);
  const result = thread.native(
    { 0: AT_FDCWD, 1: page.putString(real), 2: SOCKET_FILE_MODE, 3: 0 },
    CALL.mknodat,
  );
  if (result === 0) {
    recordCreator(thread, real);
    mailboxes.madeFile(path);
  }
  return result === ERRNO.EEXIST ? ERRNO.EADDRINUSE : result;
}
