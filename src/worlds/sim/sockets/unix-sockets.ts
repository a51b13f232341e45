import type { NetworkError } from './errors.ts';
import { Listener } from './listener.ts';

/** Namespace of Unix sockets. A file is identified by an object, since its name may change. */
export interface SocketFiles {
  /** Makes the file of a socket. */
  create(path: string): object | NetworkError;
  find(path: string): object | NetworkError;
  remove(path: string): void;
  /** Adds permissions to a file. */
  allow(path: string, permissions: number): void;
}

/** Abstract names, which are no files: on Linux they begin with a zero byte (unix(7)). */
class AbstractNames implements SocketFiles {
  private readonly names = new Map<string, object>();

  create(path: string): object | NetworkError {
    if (this.names.has(path)) return 'EADDRINUSE';
    const file = {};
    this.names.set(path, file);
    return file;
  }

  find(path: string): object | NetworkError {
    return this.names.get(path) ?? (path.startsWith('\0') ? 'ECONNREFUSED' : 'ENOENT');
  }

  remove(path: string): void {
    this.names.delete(path);
  }

  allow(): void {}
}

/**
 * Unix sockets of a machine. The file of a killed process stays until it is removed, so that a server that starts again fails
 * with EADDRINUSE, as on a real machine.
 */
export class UnixSockets {
  /** Files of the machine; without them all paths are abstract names. */
  files: SocketFiles | null = null;
  private readonly abstract: AbstractNames;
  private readonly listeners: Map<object, Listener>;

  /** `others`: those of another container in the same network, with which it has abstract names in common. */
  constructor(others?: UnixSockets) {
    this.abstract = others?.abstract ?? new AbstractNames();
    this.listeners = others?.listeners ?? new Map();
  }

  /** Gives the file that is made. */
  bind(path: string): object | NetworkError {
    return this.fresh(this.namesFor(path).create(path));
  }

  /** As `bind`, for a traced program: the real kernel has just made the file. */
  bindMade(path: string): object | NetworkError {
    const names = this.namesFor(path);
    return this.fresh(names === this.abstract ? names.create(path) : names.find(path));
  }

  /** Listens at a file that was bound before, whatever its name is by now. */
  listen(file: object, backlog: number): Listener {
    const listener = new Listener(backlog);
    this.listeners.set(file, listener);
    return listener;
  }

  listenerAt(path: string): Listener | NetworkError {
    const file = this.namesFor(path).find(path);
    if (typeof file === 'string') return file;
    const listener = this.listeners.get(file);
    if (listener?.isOpen) return listener;
    this.listeners.delete(file);
    return 'ECONNREFUSED';
  }

  /** Removes the file of a socket, as a server does when it closes. */
  unlink(path: string): void {
    this.namesFor(path).remove(path);
  }

  /** Adds permissions to the file. */
  allow(path: string, permissions: number): void {
    this.namesFor(path).allow(path, permissions);
  }

  /** Closes all listeners. Their files stay. */
  closeAll(): void {
    for (const listener of this.listeners.values()) listener.close();
    this.listeners.clear();
  }

  /** A real disk may give a new file the inode of a removed one, whose listener is not this one's. */
  private fresh(file: object | NetworkError): object | NetworkError {
    if (typeof file === 'object') this.listeners.delete(file);
    return file;
  }

  private namesFor(path: string): SocketFiles {
    return path.startsWith('\0') ? this.abstract : (this.files ?? this.abstract);
  }
}
