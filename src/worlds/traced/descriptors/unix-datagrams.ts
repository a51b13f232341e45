import { ERRNO } from '../kernel/errno.ts';
import type { Identity } from '../kernel/users/credentials.ts';
import { Description, POLLIN, POLLOUT, POLLRDHUP } from './description.ts';
import type { Mailboxes } from './mailboxes.ts';
import { Passage } from './passage.ts';
import { SHUT_WR, type Socket } from './socket.ts';
import { AF_UNIX, AF_UNSPEC, type SocketAddress, writeSocketAddress } from './socket-address.ts';

/** Messages that wait for a socket at most, as a machine has it by default (`net.unix.max_dgram_qlen`). */
const MAX_WAITING = 10;

/** The longest message (`net.core.wmem_default`, less what the kernel needs). */
const LONGEST = 212_000;

interface Letter {
  readonly from: string;
  readonly bytes: Uint8Array;
  /** The process that has made the socket from which it comes. */
  readonly sender: Identity;
}

/** A Unix socket for datagrams (unix(7)), as loggers and service managers listen at. Messages arrive at once, and none is lost. */
export class UnixDatagrams extends Description implements Socket {
  readonly family = AF_UNIX;
  readonly passages = { there: new Passage(), back: new Passage() };
  readonly peer: Identity;
  lastFrom: Buffer | null = null;
  sender: Identity | null = null;
  private readonly mailboxes: Mailboxes<UnixDatagrams>;
  private readonly letters: Letter[] = [];
  private name = '';
  /** The socket to which it is connected, whatever name that has by now. */
  private to: UnixDatagrams | null = null;
  /** Nothing more is read (shutdown(2)). */
  private isDeaf = false;

  /** `owner`: the process that makes it. */
  constructor(mailboxes: Mailboxes<UnixDatagrams>, owner: Identity) {
    super();
    this.mailboxes = mailboxes;
    this.peer = owner;
  }

  get ready(): number {
    // To write to a closed one fails at once.
    const hasRoom = !this.to?.isOpen || this.to.letters.length < MAX_WAITING;
    const isReadable = this.letters.length > 0 || this.isDeaf;
    return (hasRoom ? POLLOUT : 0) | (isReadable ? POLLIN : 0) | (this.isDeaf ? POLLRDHUP : 0);
  }

  override get readable(): number {
    return this.letters[0]?.bytes.length ?? 0;
  }

  bind({ address }: SocketAddress): number {
    if (this.name !== '') return ERRNO.EINVAL;
    if (!this.mailboxes.add(address, this)) return ERRNO.EADDRINUSE;
    this.name = address;
    return 0;
  }

  connect({ family, address }: SocketAddress): number {
    const there = family === AF_UNSPEC ? null : this.mailboxes.at(address);
    if (there === undefined) return ERRNO.ECONNREFUSED;
    this.to = there;
    return 0;
  }

  read(limit: number): Uint8Array | number {
    const bytes = this.peek(limit);
    if (this.letters.shift() !== undefined) this.changed();
    return bytes;
  }

  peek(limit: number): Uint8Array | number {
    const [letter] = this.letters;
    if (letter === undefined) return this.isDeaf ? new Uint8Array(0) : ERRNO.EAGAIN;
    this.lastFrom = writeSocketAddress(AF_UNIX, { address: letter.from, port: 0 });
    this.sender = letter.sender;
    return letter.bytes.subarray(0, limit);
  }

  write(bytes: Uint8Array): number {
    return this.send(bytes, null);
  }

  send(bytes: Uint8Array, to: SocketAddress | null): number {
    const there = to === null ? this.to : this.mailboxes.at(to.address);
    if (there === null) return ERRNO.ENOTCONN;
    if (!there?.isOpen) {
      if (there === this.to) this.to = null;
      return ERRNO.ECONNREFUSED;
    }
    if (there.isDeaf) return ERRNO.EPIPE;
    if (bytes.length > LONGEST) return ERRNO.EMSGSIZE;
    if (there.letters.length >= MAX_WAITING) {
      there.watch(this.changed);
      return ERRNO.EAGAIN;
    }
    there.letters.push({ from: this.name, bytes, sender: this.peer });
    there.changed();
    return bytes.length;
  }

  shutdown(how: number): number {
    if (this.to === null) return ERRNO.ENOTCONN;
    if (how !== SHUT_WR) this.isDeaf = true;
    this.changed();
    return 0;
  }

  takeError(): number {
    return 0;
  }

  get local(): Buffer {
    return writeSocketAddress(AF_UNIX, { address: this.name, port: 0 });
  }

  get remote(): Buffer | null {
    return this.to === null ? null : writeSocketAddress(AF_UNIX, { address: this.to.name, port: 0 });
  }

  protected close(): void {
    this.mailboxes.remove(this);
    this.changed();
  }
}
