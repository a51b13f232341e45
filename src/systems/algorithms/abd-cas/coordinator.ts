import type { NodeId } from '../../../core/faults/fault.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { NodeContext, RequestId } from '../../../core/world/node-program.ts';
import type { OutputCommit } from '../shared/output-commit.ts';
import type { Query } from '../shared/request-client.ts';
import type { Synod, SynodMessage } from '../shared/synod/synod.ts';
import { isLater } from '../shared/timestamp.ts';
import type { KeyedVersion, Version } from '../shared/versions.ts';
import { newOperation, type Operation, stepFrom } from './operation.ts';

/** Messages between nodes. `op` is the id of the operation that a message belongs to. */
export type Message =
  | SynodMessage
  | { readonly type: 'query'; readonly op: string; readonly key: string }
  | { readonly type: 'state'; readonly op: string; readonly version: Version }
  | { readonly type: 'store'; readonly op: string; readonly version: KeyedVersion }
  | { readonly type: 'stored'; readonly op: string };

export interface AbdCasOptions {
  readonly bugs: ReadonlySet<string>;
  /** Retransmission interval for unanswered messages, in ns. */
  readonly resend: Nanos;
}

/** The consensus result for a version: the value and the id of the operation that proposed it. */
interface Decision {
  readonly value: unknown;
  readonly by: string;
}

/** Retransmissions before an operation without a majority is abandoned. Its client has timed out by then. */
const MAX_RETRIES = 50;

/**
 * Coordinates the operations of a node's clients. A read follows ABD (Attiya, Bar-Noy and Dolev 1995): it queries a
 * majority for the latest version and writes that version back to a majority. An update that finds version n proposes
 * version n + 1 by consensus, and retries from the decided version if another proposal wins (Herlihy 1991, §4: a
 * sequence of consensus instances implements any object).
 */
export class Coordinator {
  private readonly context: NodeContext<Message>;
  private readonly output: OutputCommit<Message>;
  private readonly synod: Synod;
  private readonly options: AbdCasOptions;
  private readonly majority: number;
  private readonly operations = new Map<string, Operation>();

  constructor(
    context: NodeContext<Message>,
    output: OutputCommit<Message>,
    synod: Synod,
    options: AbdCasOptions,
  ) {
    this.context = context;
    this.output = output;
    this.synod = synod;
    this.options = options;
    this.majority = Math.floor((context.peers.length + 1) / 2) + 1;
  }

  begin(request: RequestId, query: Query): void {
    const operation = newOperation(request, query);
    this.operations.set(operation.id, operation);
    this.sendRequests(operation);
  }

  /** Handles a node's response in the query phase. */
  onState(from: NodeId, op: string, version: Version): void {
    const operation = this.operations.get(op);
    if (operation?.phase !== 'query') return;
    operation.answered.add(from);
    if (isLater(version.ts, operation.version.ts)) operation.version = version;
    if (operation.answered.size === this.majority) this.applyToLatest(operation);
  }

  /** Handles a node's acknowledgement that the version, or a later one, is on its disk. */
  onStored(from: NodeId, op: string): void {
    const operation = this.operations.get(op);
    if (operation?.phase !== 'store') return;
    operation.answered.add(from);
    if (operation.answered.size === this.majority) this.finish(operation);
  }

  /** Handles a decided version: the winning operation succeeds, and the others retry from that version. */
  onDecided(instance: string, decided: unknown): void {
    const { value, by } = decided as Decision;
    for (const operation of [...this.operations.values()]) {
      const n = operation.version.ts.n + 1;
      if (operation.phase !== 'decide' || instanceName(operation.key, n) !== instance) continue;
      operation.version = { ts: { n, writer: by }, value };
      if (by === operation.id) this.onUpdated(operation);
      else this.applyToLatest(operation);
    }
  }

  onTimer(op: string): void {
    const operation = this.operations.get(op);
    if (operation === undefined) return;
    if (operation.retries++ === MAX_RETRIES) this.operations.delete(op);
    else this.sendRequests(operation);
  }

  /** Applies the operation to the latest known version. */
  private applyToLatest(operation: Operation): void {
    const { version, key, id } = operation;
    const step = stepFrom(operation, version.value);
    const n = version.ts.n + 1;
    if ('outcome' in step) {
      operation.outcome = step.outcome;
      // The bug: if only a minority stores the version, a later read by another coordinator may miss it.
      if (this.options.bugs.has('no-write-back')) this.finish(operation);
      else this.store(operation);
    } else if (this.options.bugs.has('cas-without-consensus')) {
      // The bug: a concurrent operation may compare against the same version before this one is stored.
      operation.version = { ts: { n, writer: id }, value: step.next };
      this.onUpdated(operation);
    } else {
      operation.phase = 'decide';
      this.context.cancelTimer(id);
      this.synod.propose(instanceName(key, n), { value: step.next, by: id } satisfies Decision);
    }
  }

  private onUpdated(operation: Operation): void {
    operation.outcome = { type: 'ok' };
    // The bug: until a majority stores the decided version, a read may miss it.
    if (this.options.bugs.has('acknowledged-before-stored')) this.reply(operation);
    this.store(operation);
  }

  private store(operation: Operation): void {
    operation.phase = 'store';
    operation.answered = new Set();
    operation.retries = 0;
    this.sendRequests(operation);
  }

  /** Sends the current phase's request to every node that has not responded, including this node. */
  private sendRequests({ id, key, phase, version, answered }: Operation): void {
    this.context.setTimer(id, this.options.resend);
    const message: Message =
      phase === 'query'
        ? { type: 'query', op: id, key }
        : { type: 'store', op: id, version: { key, ...version } };
    // Send to this node last: it may write to disk, which holds back all later messages until the sync.
    for (const node of [...this.context.peers, this.context.id])
      if (!answered.has(node)) this.output.send(node, message);
  }

  private finish(operation: Operation): void {
    this.operations.delete(operation.id);
    this.context.cancelTimer(operation.id);
    this.reply(operation);
  }

  private reply({ request, outcome }: Operation): void {
    this.output.reply(request, outcome);
  }
}

/** The name of the consensus instance that decides version `n` of a register. */
function instanceName(key: string, n: number): string {
  return `${key}/${n}`;
}
