import type { Op } from '../../../../histories/op.ts';
import { HEAL } from '../../controller/interpreter.ts';
import type { NodeId } from '../../faults/fault.ts';

/** How HTTP servers, Redis and PostgreSQL respond while they are starting. */
const NOT_READY = /^(HTTP\/1\.. 5|-LOADING|E\0)/;

/** Records how far a test gets with each host that `faults(...)` has restarted, before those faults heal. */
export class RestartWatch {
  /** Such as `db: response`, or `db: always IDs are unique` for an invariant that was evaluated after `db` had a connection again. */
  readonly milestones = new Set<string>();
  private readonly restarted = new Set<NodeId>();
  private readonly connected = new Set<NodeId>();

  onFault({ type, f, value }: Pick<Op, 'type' | 'f' | 'value'>): void {
    if (f === HEAL) {
      this.restarted.clear();
      this.connected.clear();
    } else if (f === 'process/start' && type === 'invoke')
      this.restarted.add((value as { node: NodeId }).node);
  }

  /** Returns a listener for the server's writes, if they matter. */
  onConnection(client: NodeId, server: NodeId): ((bytes: Uint8Array) => void) | undefined {
    if (client === server) return undefined;
    for (const host of [client, server].filter((one) => this.restarted.has(one))) {
      this.connected.add(host);
      this.reach(host, host === server ? 'accept' : 'connect');
    }
    if (!this.restarted.has(server)) return undefined;
    let isHttpError = false;
    return (bytes) => {
      const start = String.fromCharCode(...bytes.subarray(0, 10));
      // The body of an HTTP error may follow in further writes.
      if (start.startsWith('HTTP/')) isHttpError = NOT_READY.test(start);
      if (!isHttpError && !NOT_READY.test(start) && this.restarted.has(server))
        this.reach(server, 'response');
    };
  }

  /** Receives each evaluated invariant and each successful operation. A server may accept connections long before either happens. */
  onProgress(step: string): void {
    for (const host of this.connected) this.reach(host, step);
  }

  private reach(host: NodeId, step: string): void {
    this.milestones.add(`${host}: ${step}`);
  }
}
