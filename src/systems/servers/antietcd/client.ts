import { HttpClient } from '../shared/http-client.ts';
import type { Attempt } from '../shared/server-client.ts';
import type { Completion, Invocation, ServerClientContext } from '../toolkit.ts';
import { ask, base64, ERRORS, type RangeAnswer, type TxnAnswer, valuesOf } from './api.ts';

/** A client for registers and a set, connected to one Antietcd node. */
export class AntietcdClient extends HttpClient {
  constructor(context: ServerClientContext) {
    super(context, ERRORS);
  }

  protected async perform({ f, key, value }: Invocation, attempt: Attempt): Promise<Completion> {
    attempt.changes = f !== 'read';
    const register = base64(`register/${key}`);
    switch (f) {
      case 'read': {
        // The range from `set/` to `set0` covers the prefix, since `0` follows `/` in ASCII.
        const request =
          key === undefined ? { key: base64('set/'), range_end: base64('set0') } : { key: register };
        const values = valuesOf(await this.ask<RangeAnswer>('kv/range', request));
        return { type: 'ok', value: key === undefined ? values : (values[0] ?? null) };
      }
      case 'write':
        await this.put(register, value);
        return { type: 'ok' };
      case 'cas': {
        const [from, to] = value as readonly [unknown, unknown];
        const read = await this.readAtLeader(register);
        if ((valuesOf(read)[0] ?? null) !== from) return { type: 'fail', error: 'mismatch' };
        // Compare revisions, because version 1.3.1 cannot compare values: it does not decode them. A key that was never
        // written has revision 0.
        const revision = read.kvs?.[0]?.mod_revision ?? 0;
        const { succeeded } = await this.ask<TxnAnswer>('kv/txn', {
          compare: [{ key: register, target: 'MOD', mod_revision: revision }],
          success: [{ request_put: { key: register, value: encodeValue(to) } }],
        });
        return succeeded ? { type: 'ok' } : { type: 'fail', error: 'mismatch' };
      }
      case 'add':
        await this.put(base64(`set/${value}`), value);
        return { type: 'ok' };
      default:
        throw new Error(`Antietcd does not serve ${f}`);
    }
  }

  /**
   * Reads a key at the leader. A transaction with a comparison is always forwarded there, even if this node serves
   * reads locally. A stale local read could make a compare-and-set report a false mismatch.
   */
  private async readAtLeader(key: string): Promise<RangeAnswer> {
    const { responses } = await this.ask<TxnAnswer>('kv/txn', {
      compare: [{ key, target: 'MOD', mod_revision: 0 }],
      failure: [{ request_range: { key } }],
    });
    return responses[0]?.response_range ?? {};
  }

  private put(key: string, value: unknown): Promise<unknown> {
    return this.ask('kv/put', { key, value: encodeValue(value) });
  }

  private ask<T>(method: string, request: object): Promise<T> {
    return ask<T>(this.node, method, request, { agent: this.agent });
  }
}

function encodeValue(value: unknown): string {
  return base64(JSON.stringify(value));
}
