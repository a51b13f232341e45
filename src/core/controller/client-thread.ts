import type { NodeId } from '../faults/fault.ts';
import type { Planned } from '../generator/generator.ts';
import type { Client, Completion, Invocation } from '../world/client.ts';
import type { Nanos } from '../world/nanos.ts';
import type { Cancel, World } from '../world/world.ts';
import { errorMessage, settle } from './settle.ts';

/** No connection was made, so the operation was never sent. */
const NO_CONNECTION: Completion = { type: 'fail', error: 'no-connection' };
const TIMEOUT: Completion = { type: 'info', error: 'timeout' };

/** An operation in flight. */
interface Attempt {
  readonly complete: (completion: Completion) => void;
  /** Whether the system may have received the operation. */
  sent: boolean;
  cancelTimeout: Cancel;
}

/** The state that the successive clients of one process share, if sessions move. */
interface Session {
  /** The node that it is confined to, if any. */
  readonly node: NodeId | undefined;
  token?: unknown;
  clients: number;
}

/** Receives the errors of `open` and `close`, which the history does not record. */
export type ConnectionErrorListener = (method: 'open' | 'close', error: string) => void;

export interface ClientThreadOptions {
  readonly thread: number;
  /** The total number of client threads. */
  readonly concurrency: number;
  readonly timeout: Nanos;
  /** Called with an error that a client threw. `surely` means that it is certainly a bug in the client. */
  readonly onMistake: (error: unknown, certainty?: { readonly surely: boolean }) => void;
  readonly onConnectionError?: ConnectionErrorListener | undefined;
}

/**
 * A client thread, as in Jepsen: it runs one process after another, and one operation at a time. It keeps its connection
 * until the process is retired, an operation targets another node, or an operation times out.
 */
export class ClientThread {
  process: number;
  private readonly world: World;
  private readonly concurrency: number;
  private readonly timeout: Nanos;
  private readonly onMistake: ClientThreadOptions['onMistake'];
  private readonly onConnectionError: ConnectionErrorListener | undefined;
  private client: Client | null = null;
  private clientNode: NodeId | null = null;
  private attempt: Attempt | null = null;
  private session: Session | undefined;

  constructor(
    world: World,
    { thread, concurrency, timeout, onMistake, onConnectionError }: ClientThreadOptions,
  ) {
    this.onConnectionError = onConnectionError;
    this.onMistake = onMistake;
    this.world = world;
    this.process = thread;
    this.concurrency = concurrency;
    this.timeout = timeout;
  }

  /**
   * Returns the invocation of an operation, with its session's token if sessions move. Checkers identify sessions by process, so an
   * operation outside the current session starts a new process.
   */
  prepare(op: Planned, node: NodeId): Invocation {
    if (op.sessionScope === undefined) return op;
    const { sessionScope, ...invocation } = op;
    const onlyNode = sessionScope === 'node' ? node : undefined;
    if (this.session !== undefined && this.session.node !== onlyNode) {
      this.disconnect();
      this.retire();
    }
    this.session ??= { node: onlyNode, clients: 0 };
    const { token } = this.session;
    return token === undefined ? invocation : { ...invocation, session: structuredClone(token) };
  }

  /** Keeps a copy of a token for the session's next operation. */
  keepToken(token: unknown): void {
    if (this.session !== undefined && token != null) this.session.token = structuredClone(token);
  }

  /** Performs an operation on a node. Calls `complete` asynchronously, at the latest when the timeout expires. */
  perform(operation: Invocation, node: NodeId, complete: (completion: Completion) => void): void {
    const attempt: Attempt = { complete, sent: false, cancelTimeout: () => {} };
    attempt.cancelTimeout = this.world.after(this.timeout, () =>
      this.finishAttempt(attempt, attempt.sent ? TIMEOUT : NO_CONNECTION),
    );
    this.attempt = attempt;
    if (this.client !== null && this.clientNode === node) {
      this.send(attempt, this.client, operation);
      return;
    }
    this.disconnect();
    let client: Client;
    settle(
      () => {
        client = this.createClient();
        this.client = client;
        this.clientNode = node;
        return client.open(node);
      },
      () => this.send(attempt, client, operation),
      (error) => {
        this.onMistake(error);
        this.onConnectionError?.('open', errorMessage(error));
        this.finishAttempt(attempt, NO_CONNECTION);
      },
    );
  }

  /** Creates the client of the current process. Nothing has been sent yet, so an error here is a bug in the client. */
  private createClient(): Client {
    try {
      // With one random stream per process, each client of a session would repeat its predecessor's request IDs.
      return this.world.client(this.process, this.session && `${this.process}/${this.session.clients++}`);
    } catch (error) {
      this.onMistake(error, { surely: true });
      throw error;
    }
  }

  /** Moves on to a new process after an `info` outcome, since the old process's operation may still take effect. */
  retire(): void {
    this.process += this.concurrency;
    this.session = undefined;
  }

  /** Abandons the operation in flight, without an outcome, and closes the connection. */
  close(): void {
    this.attempt?.cancelTimeout();
    this.attempt = null;
    this.disconnect();
  }

  private send(attempt: Attempt, client: Client, operation: Invocation): void {
    if (this.attempt !== attempt) return;
    attempt.sent = true;
    settle(
      () => client.invoke(operation),
      (completion) => this.finishAttempt(attempt, completion),
      (error) => {
        this.onMistake(error);
        this.finishAttempt(attempt, { type: 'info', error: errorMessage(error) });
      },
    );
  }

  private finishAttempt(attempt: Attempt, completion: Completion): void {
    if (this.attempt !== attempt) return;
    this.attempt = null;
    attempt.cancelTimeout();
    // A client may return anything; `outcomeOf` validates it.
    if (!attempt.sent || completion?.type === 'info') this.disconnect();
    attempt.complete(completion);
  }

  private disconnect(): void {
    const { client } = this;
    this.client = null;
    this.clientNode = null;
    if (client !== null)
      settle(
        () => client.close(),
        () => {},
        (error) => this.onConnectionError?.('close', errorMessage(error)),
      );
  }
}
