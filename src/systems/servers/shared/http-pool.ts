import { connect, type Socket } from 'node:net';
import { type HttpResponse, ResponseParser } from './http-response.ts';

/**
 * How long an idle connection may be reused, in ms. Servers close idle connections after 5 s or more, and a request
 * must not race with that.
 */
const MAX_IDLE = 4_000;

interface Pending {
  readonly parser: ResponseParser;
  resolve(response: HttpResponse): void;
  reject(error: unknown): void;
}

interface Connection {
  readonly authority: string;
  readonly socket: Socket;
  pending: Pending | null;
  idleSince: number;
}

/**
 * A pool of persistent HTTP/1.1 connections for small JSON requests. It never retries. It replaces `node:http`, which
 * would use more CPU time than the server, because each run in virtual time loads and compiles Node's library again.
 */
export class HttpPool {
  private readonly connections = new Set<Connection>();

  /** Sends a POST with `body` as JSON, or a GET without one. `url` has the form `http://IPv4:PORT/PATH`. */
  request(url: string, body?: object, headers: Readonly<Record<string, string>> = {}): Promise<HttpResponse> {
    const slash = url.indexOf('/', 'http://'.length);
    const authority = url.slice('http://'.length, slash);
    const lines = Object.entries({ Host: authority, ...headers }).map(
      ([name, value]) => `${name}: ${value}\r\n`,
    );
    const head = `${url.slice(slash)} HTTP/1.1\r\n${lines.join('')}`;
    const json = body && JSON.stringify(body);
    const text =
      json === undefined
        ? `GET ${head}\r\n`
        : `POST ${head}Content-Type: application/json\r\nContent-Length: ${Buffer.byteLength(json)}\r\n\r\n${json}`;
    const connection = this.idleConnection(authority) ?? this.connect(authority);
    return new Promise((resolve, reject) => {
      connection.pending = { parser: new ResponseParser(), resolve, reject };
      connection.socket.ref().write(text);
    });
  }

  /** Closes all connections. Pending requests fail with ECONNRESET. */
  destroy(): void {
    for (const connection of this.connections) this.close(connection);
  }

  private idleConnection(authority: string): Connection | undefined {
    for (const connection of this.connections) {
      if (connection.pending !== null || connection.authority !== authority) continue;
      if (performance.now() - connection.idleSince < MAX_IDLE) return connection;
      this.close(connection);
    }
    return undefined;
  }

  private connect(authority: string): Connection {
    const [host, port] = authority.split(':');
    const socket = connect({ host, port: Number(port), noDelay: true });
    const connection: Connection = { authority, socket, pending: null, idleSince: 0 };
    socket.on('data', (bytes: Buffer) => this.receive(connection, bytes));
    socket.on('error', (error) => this.close(connection, error));
    socket.on('end', () => {
      const response = connection.pending?.parser.end();
      if (response) this.complete(connection, response);
      this.close(connection);
    });
    this.connections.add(connection);
    return connection;
  }

  private receive(connection: Connection, bytes: Buffer): void {
    try {
      const response = connection.pending?.parser.push(bytes);
      if (response) this.complete(connection, response);
      // Close the connection on unsolicited bytes, so that they cannot be mistaken for the response to the next request.
      if (response === undefined || response?.headers.connection === 'close') this.close(connection);
    } catch (error) {
      this.close(connection, error);
    }
  }

  private complete(connection: Connection, response: HttpResponse): void {
    connection.pending!.resolve(response);
    connection.pending = null;
    connection.idleSince = performance.now();
    connection.socket.unref();
  }

  private close(connection: Connection, error?: unknown): void {
    this.connections.delete(connection);
    connection.socket.destroy();
    connection.pending?.reject(error ?? Object.assign(new Error('socket hang up'), { code: 'ECONNRESET' }));
    connection.pending = null;
  }
}
