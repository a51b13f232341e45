import type { Op } from '../../../../histories/op.ts';
import { HEAL } from '../../controller/interpreter.ts';
import type { NodeId } from '../../faults/fault.ts';
import { killsProcess } from '../../faults/kinds.ts';
import { ResponseSamples, type ServerTap } from './response-samples.ts';

type Phase = 'original' | 'restarted' | 'healed';

/** Records how far a test gets with each restarted host. The time after healing counts separately, because the load has usually ended. */
export class RestartWatch {
  private readonly reached = new Set<string>();
  /** Only the restarted hosts. */
  private readonly phases = new Map<NodeId, Phase>();
  private readonly crashed = new Set<NodeId>();
  private readonly connected = new Set<NodeId>();
  /** For each host, the server whose response has reached it last. */
  private readonly lastServers = new Map<NodeId | undefined, NodeId>();
  private readonly responses = new ResponseSamples<Phase>();

  onEvent({ process, type, f, value, node }: Op): void {
    if (process !== 'nemesis') {
      if (type === 'ok') this.onProgress(`ok ${f}`, node);
    } else if (f === HEAL) {
      for (const host of [...this.phases.keys(), ...this.crashed]) this.phases.set(host, 'healed');
      this.connected.clear();
      this.lastServers.clear();
    } else if (type === 'invoke') {
      if (f === 'process/start') this.phases.set((value as { node: NodeId }).node, 'restarted');
      else if (killsProcess(f)) this.crashed.add((value as { node: NodeId }).node);
    }
  }

  /** Returns the taps for both ends of a new connection. */
  onConnection(
    client: NodeId,
    server: NodeId,
    port: number,
  ): { readonly client: { onReceive(): void }; readonly server: ServerTap } {
    for (const host of [client, server].filter((one) => this.phases.get(one) === 'restarted')) {
      this.connected.add(host);
      this.reached.add(`${host}: ${host === server ? 'accept' : 'connect'}`);
    }
    const isRestarted = this.phases.has(server);
    return {
      client: {
        onReceive: () =>
          void (isRestarted ? this.lastServers.set(client, server) : this.lastServers.delete(client)),
      },
      server: this.responses.tap(server, port, () => this.phases.get(server) ?? 'original'),
    };
  }

  /** Receives each invariant that `host` evaluates, and each of its successful operations. */
  onProgress(step: string, host: NodeId | undefined): void {
    for (const connected of this.connected) this.reached.add(`${connected}: ${step}`);
    // Another replica may have led to the step, so a direct cause is a milestone of its own.
    const server = this.lastServers.get(host);
    if (server === undefined) return;
    this.reached.add(`${responseOf(server, this.phases.get(server)!)}, then ${step}`);
  }

  /**
   * Such as `db: accept` or `db: response, then always IDs are unique`. In a failed run, an unusual response may be the bug itself, so
   * any response is a milestone.
   */
  milestones(hasFailed: boolean): string[] {
    const { responses } = this;
    const served = [...this.phases.keys()].flatMap((host) =>
      (['restarted', 'healed'] as const)
        .filter((phase) => responses.hasResponded(host, phase))
        .filter((phase) => hasFailed || !responses.hasRejected(host, phase, 'original'))
        .map((phase) => responseOf(host, phase)),
    );
    return [...this.reached, ...served];
  }
}

function responseOf(host: NodeId, phase: Phase): string {
  return `${host}: response${phase === 'healed' ? ' after healing' : ''}`;
}
