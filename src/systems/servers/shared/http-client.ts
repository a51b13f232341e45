import { Agent } from 'node:http';
import { ServerClient } from './server-client.ts';

/** Servers close connections that nobody has used for five seconds or more; a request must not meet that, ms. */
const IDLE = 4_000;

/** A client over HTTP, where each request stands for itself. */
export abstract class HttpClient extends ServerClient {
  /** Its connections. */
  protected readonly agent = new Agent({ keepAlive: true, timeout: IDLE });

  /** Ends every request that is under way. */
  async close(): Promise<void> {
    this.agent.destroy();
  }
}
