import { Agent } from 'node:http';
import { HttpPool, MAX_IDLE } from './http-pool.ts';
import { ServerClient } from './server-client.ts';

/** A base class for clients that send independent HTTP requests. */
export abstract class HttpClient extends ServerClient {
  /** The client's connection pool. */
  protected readonly agent = this.context.legacyClients
    ? new Agent({ keepAlive: true, timeout: MAX_IDLE })
    : new HttpPool();

  /** Aborts all requests in flight. */
  async close(): Promise<void> {
    this.agent.destroy();
  }
}
