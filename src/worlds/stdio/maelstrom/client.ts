import type { NodeId } from '../../../core/faults/fault.ts';
import {
  type Client,
  type Completion,
  ConnectionError,
  type Invocation,
} from '../../../core/world/client.ts';
import type { MessageBody, MessageClientContext } from '../../../core/world/message-deployment.ts';
import { errorOf } from './errors.ts';
import { BrokenRule, type Exchange } from './exchange.ts';
import { commitRequest } from './logs.ts';

/** A client of one node. It translates operations to the messages of a Maelstrom workload. */
export class MaelstromClient implements Client {
  private readonly context: MessageClientContext;
  private readonly functions: Readonly<Record<string, Exchange>>;
  private node!: NodeId;

  constructor(context: MessageClientContext, functions: Readonly<Record<string, Exchange>>) {
    this.context = context;
    this.functions = functions;
  }

  async open(node: NodeId): Promise<void> {
    this.node = node;
  }

  async invoke(operation: Invocation): Promise<Completion> {
    const exchange = this.functions[operation.f]!;
    const request = exchange.request(operation);
    const response = await this.send(request);
    if (response instanceof ConnectionError)
      return { type: response.code === 'refused' || exchange.reads ? 'fail' : 'info', error: response.code };
    if (response.type === 'error') return errorCompletion(response, exchange);
    const value = this.valueOf(request, response, () => exchange.result(response, operation));
    if (operation.f === 'poll') await this.commit(value);
    return { type: 'ok', value };
  }

  async close(): Promise<void> {}

  private async send(request: MessageBody): Promise<MessageBody | ConnectionError> {
    try {
      return await this.context.request(this.node, request);
    } catch (error) {
      if (error instanceof ConnectionError) return error;
      throw error;
    }
  }

  /** Commits the offsets of a poll. The outcome is ignored, because it does not affect what was read. */
  private async commit(polled: unknown): Promise<void> {
    const request = commitRequest(polled);
    if (request !== null) await this.send(request);
  }

  private valueOf(request: MessageBody, response: MessageBody, read: () => unknown): unknown {
    try {
      if (response.type !== `${request.type}_ok`)
        throw new BrokenRule(`its type must be "${request.type}_ok" or "error"`);
      return read();
    } catch (error) {
      if (!(error instanceof BrokenRule)) throw error;
      return this.context.refuse(this.node, request, response, error.message);
    }
  }
}

function errorCompletion({ code, text }: MessageBody, { means = {}, reads = false }: Exchange): Completion {
  const number = Number(code);
  if (Object.hasOwn(means, number)) return { type: 'ok', value: means[number] };
  const { name, definite } = errorOf(number);
  const error = name.startsWith('error') && typeof text === 'string' ? `${name}: ${text}` : name;
  return { type: definite || reads ? 'fail' : 'info', error };
}
