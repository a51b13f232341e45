import {
  type Client,
  type Completion,
  failedBy,
  type Invocation,
  type KnownError,
  type NodeId,
  type NodeSite,
  type ServerClientContext,
} from '../toolkit.ts';

/** An operation that is under way. */
export interface Attempt {
  /** Whether something was asked for that may change anything. */
  changes: boolean;
  /** Whether a request of the operation has taken effect. No error of a later request is then a definite failure. */
  tookEffect?: boolean;
}

/** An entry in the error table of a built-in client. */
export interface ServerError extends KnownError {
  /** The fields that were different under the semantics `legacyOperations`. */
  readonly legacy?: Partial<KnownError>;
}

/** For an error that release 0.3 reported as a definite failure. */
export const NOW_INDETERMINATE = { definite: false, legacy: { definite: true } } as const;

/**
 * A client that turns to the server of one node, and asks nothing twice. An operation that threw had no effect if nothing
 * was asked for that changes anything; else a table of errors tells.
 */
export abstract class ServerClient implements Client {
  protected readonly context: ServerClientContext;
  protected node!: NodeSite;
  private readonly errors: readonly KnownError[];

  constructor(context: ServerClientContext, errors: readonly ServerError[]) {
    this.context = context;
    this.errors = context.legacyOperations ? errors.map((known) => ({ ...known, ...known.legacy })) : errors;
  }

  async open(node: NodeId): Promise<void> {
    this.node = this.context.nodes.find(({ id }) => id === node)!;
  }

  async invoke(operation: Invocation): Promise<Completion> {
    const attempt: Attempt = { changes: false };
    try {
      return await this.perform(operation, attempt);
    } catch (error) {
      const completion = this.completionOf(error, attempt);
      return attempt.tookEffect && !this.context.legacyOperations
        ? { ...completion, type: 'info' }
        : completion;
    }
  }

  abstract close(): Promise<void>;

  protected abstract perform(operation: Invocation, attempt: Attempt): Promise<Completion>;

  /** Looks an error up in the client's table. */
  protected completionOf(error: unknown, { changes }: Attempt): Completion {
    return failedBy(error, this.errors, { reads: !changes, exactCodes: !this.context.legacyOperations });
  }
}
