import type { SocketFiles } from '../../sim/sockets/unix-sockets.ts';

/** The registry of a machine's Unix datagram sockets. They are keyed by socket file, which may be renamed, or by abstract address. */
export class Mailboxes<Mailbox extends { readonly isOpen: boolean }> {
  private readonly sockets = new Map<object | string, Mailbox>();
  private readonly files: () => SocketFiles | null;

  constructor(files: () => SocketFiles | null) {
    this.files = files;
  }

  /** The socket with this name; undefined if there is none, or it is closed. */
  at(name: string): Mailbox | undefined {
    const socket = this.sockets.get(this.keyOf(name));
    return socket?.isOpen ? socket : undefined;
  }

  /** Binds a socket to a name. Returns false if an abstract name is taken. A path is always free, because its file has just been created. */
  add(name: string, socket: Mailbox): boolean {
    const key = this.keyOf(name);
    if (typeof key === 'string' && this.at(name) !== undefined) return false;
    this.sockets.set(key, socket);
    return true;
  }

  /** Drops any stale entry for a new socket file, which may have reused the inode of a removed socket file. */
  madeFile(name: string): void {
    this.sockets.delete(this.keyOf(name));
  }

  remove(socket: Mailbox): void {
    for (const [key, other] of this.sockets) if (other === socket) this.sockets.delete(key);
  }

  private keyOf(name: string): object | string {
    const file = name.startsWith('\0') ? undefined : this.files()?.find(name);
    return typeof file === 'object' ? file : name;
  }
}
