import { AF_NETLINK, NetlinkSocket } from '../../descriptors/netlink.ts';
import { SOCK_SEQPACKET } from '../../descriptors/paired-socket.ts';
import { AF_INET, AF_UNIX } from '../../descriptors/socket-address.ts';
import { ERRNO } from '../../kernel/errno.ts';
import { networkInterfaces } from '../../kernel/interfaces.ts';
import { PASS_THROUGH } from '../../kernel/kernel.ts';
import { bindDescription } from '../descriptors.ts';
import type { OverrideTable } from '../handler.ts';
import { miss } from '../unsupported.ts';
import { SIOCGIFNAME, SIOCOUTQ } from './ioctls.ts';
import { applyConnectionOption, emulatedValue, getOption, readOption } from './options.ts';
import { socketHandler } from './socket-handler.ts';
import { accept, NETLINK_ROUTE, SOCK_TYPE_MASK } from './sockets.ts';

/** Lists only IPv4 addresses, whichever family is requested. */
class Ipv4NetlinkSocket extends NetlinkSocket {
  protected override addressesOf(): Buffer[] {
    return super.addressesOf(AF_INET);
  }
}

/** The calls on sockets under `Semantics.inexactCalls`. */
export const INEXACT_SOCKETS: OverrideTable = {
  socket(thread, replaced) {
    const [family, type, protocol] = [thread.int(0), thread.int(1), thread.int(2)];
    if (family === AF_UNIX && (type & SOCK_TYPE_MASK) === SOCK_SEQPACKET)
      return miss(thread, 'Unix sockets of packets (SOCK_SEQPACKET)', ERRNO.EOPNOTSUPP);
    if (family !== AF_NETLINK || protocol !== NETLINK_ROUTE) return replaced(thread);
    const { machine, id } = thread.process;
    const devices = networkInterfaces(machine.network.address);
    return bindDescription(thread, thread.native(), new Ipv4NetlinkSocket(devices, id), type);
  },
  // A connection inherits no options from its listener.
  accept: accept(null, () => {}),
  accept4: accept(3, () => {}),
  // The real kernel answers these requests for the placeholder.
  ioctl: (thread, replaced) =>
    [SIOCOUTQ, SIOCGIFNAME].includes(thread.int(1)) ? PASS_THROUGH : replaced(thread),
  getsockopt: getOption(emulatedValue),
  // The options for buffers, segmentation, broadcast and multicast have no effect.
  setsockopt: socketHandler((thread, socket) => {
    if (thread.int(4) < 0) return ERRNO.EINVAL;
    const result = thread.native();
    if (result === 0) applyConnectionOption(socket, thread.int(1), thread.int(2), readOption(thread));
    return result;
  }),
};
