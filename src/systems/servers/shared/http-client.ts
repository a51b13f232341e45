import { Agent } from 'node:http';
import { HttpPool, MAX_IDLE } from './http-pool.ts';
import { ServerClient } from './server-client.ts';

/** A client over HTTP, where each request stands for itself. */
export abstract class HttpClient extends ServerClient {
  /** Its connections. */
  protected readonly agent = this.context.legacyClients
    ? new Agent({ keepAlive: true, timeout: MAX_IDLE })
    : new HttpPool();

  /** Ends every request that is under way. */
  async close(): Promise<void> {
    this.agent.destroy();
  }
}
