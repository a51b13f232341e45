import type { NetworkError } from './errors.ts';
import { Listener } from './listener.ts';

/** Namespace of Unix sockets. A file is identified by an object, since its name may change. */
export interface SocketFiles {
  /** Creates a socket file. */
  create(path: string): object | NetworkError;
  find(path: string): object | NetworkError;
  remove(path: string): void;
  /** Adds permissions to a file. */
  allow(path: string, permissions: number): void;
}

/** The abstract namespace, whose names start with a zero byte and have no files (unix(7)). */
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
 * The Unix sockets of a machine. As on a real machine, the socket file of a killed process stays until it is removed, so a restarted server
 * gets EADDRINUSE.
 */
export class UnixSockets {
  /** The machine's socket files. If null, all paths are treated as abstract names. */
  files: SocketFiles | null = null;
  private readonly abstract: AbstractNames;
  private readonly listeners: Map<object, Listener>;

  /** Pass `peer` to share the abstract names with another container in the same network namespace. */
  constructor(peer?: UnixSockets) {
    this.abstract = peer?.abstract ?? new AbstractNames();
    this.listeners = peer?.listeners ?? new Map();
  }

  /** Creates the socket file and returns its identity. */
  bind(path: string): object | NetworkError {
    return this.dropStaleListener(this.namesFor(path).create(path));
  }

  /** Like `bind`, for a traced program, whose file the real kernel has already created. */
  bindMade(path: string): object | NetworkError {
    const names = this.namesFor(path);
    return this.dropStaleListener(names === this.abstract ? names.create(path) : names.find(path));
  }

  /** Listens on a bound file, even if it has been renamed since. */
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

  /** Drops any stale listener of a newly created file, which may have reused the inode of a removed file. Returns its argument. */
  private dropStaleListener(file: object | NetworkError): object | NetworkError {
    if (typeof file === 'object') this.listeners.delete(file);
    return file;
  }

  private namesFor(path: string): SocketFiles {
    return path.startsWith('\0') ? this.abstract : (this.files ?? this.abstract);
  }
}
