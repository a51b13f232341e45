import type { NodeId } from '../../core/faults/fault.ts';
import type { MessageClientContext, MessageDeployment } from '../../core/world/message-deployment.ts';
import type { NodeSite } from '../../core/world/process-deployment.ts';

/** Sends `init` and `topology` to nodes that have started, and tracks which of these messages are unanswered. */
export class NodeInitializer {
  private readonly client: MessageClientContext;
  private readonly deployment: Pick<MessageDeployment, 'greetings'>;
  private readonly sites: readonly NodeSite[];
  private readonly unanswered = new Map<NodeId, string>();

  constructor(
    client: MessageClientContext,
    deployment: Pick<MessageDeployment, 'greetings'>,
    sites: readonly NodeSite[],
  ) {
    this.client = client;
    this.deployment = deployment;
    this.sites = sites;
  }

  /** The type of the greeting that the node has yet to answer, or undefined once it is ready. */
  waitsFor(node: NodeId): string | undefined {
    return this.unanswered.get(node);
  }

  /** Greets a node that has just started. */
  greet(site: NodeSite): void {
    // Errors are handled elsewhere: a protocol violation ends the run, and process exits are reported separately.
    this.sendGreetings(site).catch(() => {});
  }

  private async sendGreetings(site: NodeSite): Promise<void> {
    const { client, unanswered } = this;
    for (const greeting of this.deployment.greetings(site, this.sites)) {
      unanswered.set(site.id, greeting.type);
      const response = await client.request(site.id, greeting);
      if (response.type !== `${greeting.type}_ok`)
        client.refuse(site.id, greeting, response, `its type must be "${greeting.type}_ok"`);
    }
    unanswered.delete(site.id);
  }
}
