import type { Op } from '../../../../histories/op.ts';
import { HEAL } from '../../controller/interpreter.ts';
import type { NodeId } from '../../faults/fault.ts';
import { killsProcess } from '../../faults/kinds.ts';
import { ResponseSamples, type SampledResponse, type ServerTap } from './response-samples.ts';

type Phase = 'original' | 'restarted' | 'healed';

/** A failed run names only this many routes of a host, since the others may differ only in their keys. */
const NAMED_ROUTES = 3;

/** Records how far a test gets with each restarted host. The time after healing counts separately, because the load has usually ended. */
export class RestartWatch {
  private readonly reached = new Set<string>();
  /** Only the restarted hosts. */
  private readonly phases = new Map<NodeId, Phase>();
  private readonly crashed = new Set<NodeId>();
  private readonly connected = new Set<NodeId>();
  /** For each host, the last response that reached it, if that came from a restarted server. */
  private readonly lastResponses = new Map<
    NodeId | undefined,
    readonly [NodeId, SampledResponse | undefined]
  >();
  private readonly responses = new ResponseSamples<Phase>();
  private readonly onStep: ((host: NodeId | undefined) => void) | undefined;

  /** `onStep` is called whenever any host receives a response or makes progress. */
  constructor(onStep?: (host: NodeId | undefined) => void) {
    this.onStep = onStep;
  }

  onEvent({ process, type, f, value, node }: Op): void {
    if (process !== 'nemesis') {
      if (type === 'ok') this.onProgress(`ok ${f}`, node);
    } else if (f === HEAL) {
      for (const host of [...this.phases.keys(), ...this.crashed]) this.phases.set(host, 'healed');
      this.connected.clear();
      this.lastResponses.clear();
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
    const tap = this.responses.tap(server, port, () => this.phases.get(server) ?? 'original');
    const onReceive = (): void => {
      this.onStep?.(client);
      if (isRestarted) this.lastResponses.set(client, [server, tap.latest()]);
      else this.lastResponses.delete(client);
    };
    return { client: { onReceive }, server: tap };
  }

  /** Receives each invariant that `host` evaluates, and each of its successful operations. */
  onProgress(step: string, host: NodeId | undefined): void {
    this.onStep?.(host);
    for (const connected of this.connected) this.reached.add(`${connected}: ${step}`);
    // Another replica may have led to the step, so a direct cause is a milestone of its own.
    const [server, response] = this.lastResponses.get(host) ?? [];
    if (server === undefined) return;
    if (response) response.isChecked = true;
    this.reached.add(`${responseOf(server, this.phases.get(server)!)}, then ${step}`);
  }

  /**
   * Such as `db: accept` or `db: response, then always IDs are unique`. In a failed run, an unusual response may be the bug itself, so
   * any response is a milestone.
   */
  milestones(hasFailed: boolean): string[] {
    const milestones = [...this.reached];
    for (const host of this.phases.keys())
      for (const phase of ['restarted', 'healed'] as const) {
        const routes = this.responses.routesOf(host, phase, 'original');
        const served = routes.filter(({ isServed }) => isServed || hasFailed);
        if (served.length > 0 && served.length === routes.length) milestones.push(responseOf(host, phase));
        for (const { route } of hasFailed ? served.slice(0, NAMED_ROUTES) : served)
          milestones.push(`${responseOf(host, phase)} on ${route}`);
      }
    return milestones;
  }
}

function responseOf(host: NodeId, phase: Phase): string {
  return `${host}: response${phase === 'healed' ? ' after healing' : ''}`;
}
