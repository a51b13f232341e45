import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { UsageError } from '../../core/errors/usage-error.ts';
import type { Container } from './container.ts';

const LOOPBACK = '127.0.0.1';

/** A script that connects its standard input and output to a port on the container's loopback interface. */
const RELAY = `
const socket = require('node:net').connect(Number(process.argv[1]), '${LOOPBACK}');
process.stdin.pipe(socket).pipe(process.stdout);
socket.on('error', () => {}).on('close', () => process.stdin.destroy());`;

/**
 * Forwards a loopback port of the host to the same port in a container, through one `exec` per connection. The port is
 * not published, because that would need a network, on which other containers could reach the debugger and run arbitrary
 * code.
 */
export class Tunnel {
  private readonly server = createServer({ allowHalfOpen: true }, (socket) => this.relay(socket));
  private readonly sockets = new Set<Socket>();
  private container: Container | undefined;

  /** Listens on the first free port of the list; 0 means any port. Rejects with a `UsageError`. */
  static async open(ports: readonly number[]): Promise<Tunnel> {
    let cause: unknown;
    for (const port of ports) {
      const tunnel = new Tunnel();
      try {
        await once(tunnel.server.listen(port, LOOPBACK), 'listening');
        return tunnel;
      } catch (error) {
        cause = error;
      }
    }
    throw new UsageError(`${(cause as Error).message}; choose another port`, { cause });
  }

  get port(): number {
    return (this.server.address() as AddressInfo).port;
  }

  connectTo(container: Container): void {
    this.container = container;
  }

  close(): void {
    this.server.close();
    for (const socket of this.sockets) socket.destroy();
  }

  private relay(socket: Socket): void {
    if (this.container === undefined) return void socket.destroy();
    const command = ['node', '-e', RELAY, String(this.port)];
    const relay = this.container.exec(['--interactive'], command, {
      stdin: 'pipe',
      stderr: 'ignore',
      buffer: false,
    });
    this.sockets.add(socket);
    socket
      .on('error', () => {})
      .on('close', () => {
        this.sockets.delete(socket);
        relay.stdin.end();
        relay.stdout.resume();
      });
    socket.pipe(relay.stdin);
    relay.stdout.pipe(socket);
  }
}
