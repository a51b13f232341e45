import type {
  Client,
  Completion,
  Invocation,
  KnownError,
  NodeId,
  NodeLocation,
  ServerClientContext,
} from '../toolkit.ts';
import { type Attempt, outcomeOf } from './outcomes.ts';

export type { Attempt };

/**
 * A base class for clients that talk to one node's server and never retry. If an operation throws before it has sent
 * any request that may change state, it has definitely failed. Otherwise the error table decides.
 */
export abstract class ServerClient implements Client {
  protected readonly context: ServerClientContext;
  protected node!: NodeLocation;
  private readonly knownErrors: readonly KnownError[];

  constructor(context: ServerClientContext, errors: readonly KnownError[]) {
    this.context = context;
    this.knownErrors = errors;
  }

  async open(node: NodeId): Promise<void> {
    this.node = this.context.nodes.find(({ id }) => id === node)!;
  }

  async invoke(operation: Invocation): Promise<Completion> {
    const attempt: Attempt = { changes: false };
    try {
      return await this.perform(operation, attempt);
    } catch (error) {
      return this.completionOf(error, attempt);
    }
  }

  /** Returns the completion of an operation that has thrown an error. */
  protected completionOf(error: unknown, attempt: Attempt): Completion {
    return outcomeOf(error, this.knownErrors, attempt);
  }

  abstract close(): Promise<void>;

  protected abstract perform(operation: Invocation, attempt: Attempt): Promise<Completion>;
}
