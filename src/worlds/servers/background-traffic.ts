import { setTimeout as sleep } from 'node:timers/promises';
import { type ApiRequest, isRejection } from '../../../histories/compared-operations.ts';
import { isInternalError } from '../../../histories/internal-errors.ts';
import { internalErrorIn } from '../../core/errors/error-table.ts';
import { thrownBy } from '../../core/errors/thrown.ts';
import { UsageError } from '../../core/errors/usage-error.ts';
import { onAbort } from '../../core/runtime/on-abort.ts';
import type { Client, Completion } from '../../core/world/client.ts';
import { logScale } from '../../core/world/log-scale.ts';
import { SECOND } from '../../core/world/nanos.ts';
import type { MaintenanceOperation, ProcessDeployment } from '../../core/world/process-deployment.ts';
import type { ServerApi } from '../../core/world/server-api.ts';
import { abortable } from './abortable-client.ts';

/** The parts of a deployment for the workload `compare` that background traffic uses. */
export interface TrafficSource extends Pick<ProcessDeployment, 'newClient'> {
  readonly api: Pick<ServerApi, 'commands' | 'requests' | 'format'>;
}

const CLIENTS = 3;

/** The range of the requests of all clients in one episode. */
const REQUESTS = [16, 128] as const;

/** No request begins later than this, and the pauses between requests take about half of it, ms. */
const DURATION = 4_000;

/** The share of the episodes that end with the repetition of one request, and its limits. */
const REPETITION = { share: 1 / 16, times: 4_096, bytes: 512 * 1_024, ms: 2_000 };

/**
 * Returns an operation in which a few clients send the requests of the workload `compare` beside another workload. Responses are not
 * checked. **The requests must not change that workload's data.** The operation fails if a request has no response, or all are rejected. Faults cut most
 * episodes short, so the error has `isPartial` if some requests have succeeded. An internal error of the server ends the operation at once.
 */
export function backgroundTraffic({ api, newClient }: TrafficSource): MaintenanceOperation {
  if (typeof api?.requests !== 'function' || api.commands === undefined || typeof newClient !== 'function')
    throw new UsageError('backgroundTraffic needs { api: { commands, requests }, newClient }');
  return {
    about: 'sends requests from the whole API, on separate data',
    isTraffic: true,
    async run(node, { nodes, random, signal }) {
      const descriptions =
        typeof api.commands === 'function'
          ? await api.commands(node, nodes)
          : Object.fromEntries(api.commands.map((name) => [name, null]));
      const always = random.pick(Object.keys(descriptions));
      const commands = Object.keys(descriptions).filter((name) => random.chance(1 / 2) || name === always);
      const responses = new Map<string, unknown>();
      const requests = api.requests({ random, commands, descriptions, hasReference: false, responses });
      const total = logScale(random, ...REQUESTS);
      const repeats = random.chance(REPETITION.share);
      const end = performance.now() + DURATION;
      let remaining = total;

      const send = async (client: Client, value: ApiRequest): Promise<void> => {
        signal.throwIfAborted();
        const completion: Completion = await Promise.resolve(client.invoke({ f: 'request', value })).catch(
          (error) => ({ type: 'info', error: internalErrorIn(error) ?? thrownBy(error).error }),
        );
        const error = errorOf(completion);
        if (error !== undefined) throw new Error(`${error}, in the request ${describe(value, api)}`);
        if (!isRejection(completion.value)) responses.set(value.command, completion.value);
      };
      const work = async (process: number): Promise<void> => {
        const context = { process, nodes, random: random.fork(`${process}`), timeout: 5 * SECOND };
        const client = abortable(newClient(context));
        const close = (): Promise<void> => Promise.resolve(client.close()).catch(() => {});
        const stopListening = onAbort(signal, close);
        try {
          await client.open(node.id);
          let last: ApiRequest | undefined;
          while (remaining-- > 0 && performance.now() < end) {
            const { done, value } = requests.next();
            if (done) break;
            await send(client, value);
            last = value;
            await sleep(random.int(Math.ceil((CLIENTS * DURATION) / total)));
          }
          if (!repeats || process > 0 || last === undefined) return;
          const times = Math.min(REPETITION.times, REPETITION.bytes / JSON.stringify(last).length);
          const until = performance.now() + REPETITION.ms;
          for (let i = 0; i < times && performance.now() < until; i++) await send(client, last);
        } finally {
          stopListening();
          await close();
        }
      };
      // The history records one error, and the other clients may wait until the operation times out.
      const unlessInternal = (error: unknown): Error => {
        if (internalErrorIn(error) === undefined) return error as Error;
        remaining = 0;
        throw error;
      };
      const clients = Array.from({ length: CLIENTS }, (_, i) => work(i).catch(unlessInternal));
      const failure = (await Promise.all(clients)).find((result) => result !== undefined);
      if (responses.size === 0) throw failure ?? new Error('the server rejected every request');
      if (failure) throw Object.assign(failure, { isPartial: true });
    },
  };
}

/** Returns the error of a request without a response, or the text of a rejection that means an internal error. */
function errorOf({ type, value, error = type }: Completion): string | undefined {
  if (type !== 'ok') return error;
  if (!isRejection(value)) return undefined;
  const texts = Object.values(value as object).filter((field) => typeof field === 'string');
  return texts.find(isInternalError);
}

function describe(request: ApiRequest, { format = JSON.stringify }: TrafficSource['api']): string {
  const text = format(request).replace(/\s+/g, ' ');
  return text.length > 200 ? `${text.slice(0, 200)}…` : text;
}
