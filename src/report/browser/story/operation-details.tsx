import { duration, moment } from '../run/clock.ts';
import { completionLabel, invocationLabel } from '../run/operation-labels.ts';
import type { Run } from '../run/run.ts';
import { binarySearch } from '../run/search.ts';
import type { Store } from '../view/store.ts';
import { Facts } from './facts.tsx';
import { MessageLine } from './message-details.tsx';
import { NodeLog } from './node-log.tsx';

const MAX_MESSAGES = 30;

export function OperationDetails({ store, op }: { readonly store: Store; readonly op: number }) {
  const { run } = store;
  const { start, took } = run.op;
  const number = (store.proof?.run === run ? store.proof.finding.ops.indexOf(op) : -1) + 1;
  const messages = messagesOf(run, op);
  return (
    <>
      <p class="kicker">
        {number > 0 && <i class="badge">{number}</i>} Operation {number > 0 && 'of the counterexample'}
      </p>
      <h1 class="code">{invocationLabel(run, op)}</h1>
      <Facts
        rows={[
          ['answer', <b key="answer">{completionLabel(run, op)}</b>],
          ['client', run.clientOf(op)],
          ['node', run.nodeOf(op)],
          ['began', moment(start[op]!, 1e3)],
          ['took', took[op] === 0 ? 'never answered' : duration(run.end(op) - start[op]!)],
        ]}
      />
      {messages.length > 0 && (
        <section>
          <h2>Its messages</h2>
          <ul class="messages">
            {messages.map((id) => (
              <MessageLine key={id} store={store} id={id} since={start[op]!} />
            ))}
          </ul>
        </section>
      )}
      <NodeLog store={store} node={responderOf(run, op, messages)} around={run.end(op)} />
    </>
  );
}

/** The node that sent the response, which may differ from the node that received the first request. */
function responderOf(run: Run, op: number, messages: readonly number[]): number {
  const from = run.message.from[messages.at(-1) ?? -1] ?? Number.POSITIVE_INFINITY;
  return from < run.header.nodes.length ? from : run.op.node[op]! - 1;
}

/** The messages that the operation's client sent and received while it was in flight. */
function messagesOf(run: Run, op: number): number[] {
  const { message } = run;
  const client = run.callerOf(op);
  const ids: number[] = [];
  const from = binarySearch(message.sent.length, (i) => message.sent[i]! >= run.op.start[op]!);
  for (let i = from; i < message.sent.length && message.sent[i]! <= run.end(op); i++) {
    if (message.from[i] === client || message.to[i] === client) ids.push(i);
    if (ids.length === MAX_MESSAGES) break;
  }
  return ids;
}
