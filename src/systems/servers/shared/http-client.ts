import { HttpPool } from './http-pool.ts';
import { ServerClient } from './server-client.ts';

/** A base class for clients that send independent HTTP requests. */
export abstract class HttpClient extends ServerClient {
  /** The client's connection pool. */
  protected readonly agent = new HttpPool();

  /** Aborts all requests in flight. */
  async close(): Promise<void> {
    this.agent.destroy();
  }
}
