import type { NodeId } from '../../../core/faults/fault.ts';
import type { Client, Completion, Invocation } from '../../../core/world/client.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { ClientContext } from '../../../core/world/system.ts';
import { LogClient } from '../shared/log-client.ts';
import type { Settings } from './settings.ts';

/** A lock that this client has acquired. `expired` is set when the client stops trusting the lease. */
interface Claim {
  expired: boolean;
}

/**
 * A client that trusts a lock for half its lease, measured from before the request, which allows the service's clocks
 * to run up to twice as fast. It sends writes only within that time, but a write may still be delayed in transit.
 */
export class LockClient implements Client {
  private readonly context: ClientContext;
  private readonly log: LogClient;
  private readonly trustedFor: Nanos;
  private readonly claims = new Map<Invocation['key'], Claim>();

  constructor(context: ClientContext, settings: Settings) {
    this.context = context;
    this.log = new LogClient(context, settings['try-timeout'], 'lock');
    this.trustedFor = Math.floor(settings['lock-lease'] / 2);
  }

  open(node: NodeId): Promise<void> {
    return this.log.open(node);
  }

  close(): Promise<void> {
    return this.log.close();
  }

  async invoke(operation: Invocation): Promise<Completion> {
    const { f, key } = operation;
    if (f === 'acquire') return this.acquire(operation);
    if (f === 'write' && this.claims.get(key)?.expired !== false)
      return { type: 'fail', error: 'lease-over' };
    if (f === 'release') this.claims.delete(key);
    return this.log.invoke(operation);
  }

  private async acquire(operation: Invocation): Promise<Completion> {
    const claim: Claim = { expired: false };
    void this.context.sleep(this.trustedFor).then(() => {
      claim.expired = true;
    });
    const completion = await this.log.invoke(operation);
    if (completion.type !== 'ok') return completion;
    this.claims.set(operation.key, claim);
    return { type: 'ok', value: { token: completion.value, lease: this.trustedFor } };
  }
}
