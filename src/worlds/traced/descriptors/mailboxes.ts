import type { SocketFiles } from '../../sim/sockets/unix-sockets.ts';

/** The Unix sockets for datagrams of one machine: by their files, which may get other names, or by names that are no files. */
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

  /** Gives a name to a socket; false if another has it. A file was made for this one, so it is free. */
  add(name: string, socket: Mailbox): boolean {
    const key = this.keyOf(name);
    if (typeof key === 'string' && this.at(name) !== undefined) return false;
    this.sockets.set(key, socket);
    return true;
  }

  /** To be called when the file of a new socket was made: it may have the inode of a removed one, whose socket nobody finds any more. */
  madeFile(name: string): void {
    this.sockets.delete(this.keyOf(name));
  }

  remove(socket: Mailbox): void {
    for (const [key, one] of this.sockets) if (one === socket) this.sockets.delete(key);
  }

  private keyOf(name: string): object | string {
    const file = name.startsWith('\0') ? undefined : this.files()?.find(name);
    return typeof file === 'object' ? file : name;
  }
}
