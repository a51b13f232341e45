import type { NodeId } from '../faults/fault.ts';

/** The address and directories of one node in a cluster of real servers. */
export interface NodeLocation {
  readonly id: NodeId;
  /** The node's number, starting at 1. */
  readonly number: number;
  /** Its role, if the deployment declares `roles`. */
  readonly role?: string;
  /** With `roles`: the number of its group within its role, starting at 1. */
  readonly group?: number;
  /** The IPv4 address at which peers and clients reach the node. It may use any port. */
  readonly address: string;
  /** Data directory, subject to disk faults. Initially empty, and owned by the deployment's user. */
  readonly data: string;
  /** Directory for configuration, sockets and scripts, owned by the same user. In virtual time it shares the disk, and its faults, with `data`. */
  readonly home: string;
}
