import { counted } from '../format/names.ts';
import { duration, moment } from '../run/clock.ts';
import { complete, completionLabel, invocationLabel, parsed, short } from '../run/operation-labels.ts';
import type { Run } from '../run/run.ts';
import { binarySearch } from '../run/search.ts';
import type { Store } from '../view/store.ts';
import { Facts } from './facts.tsx';
import { MessageLine } from './message-details.tsx';

const MAX_MESSAGES = 30;
/** A value with more characters than this is easier to read in a block of its own. */
const MAX_LABEL_LENGTH = 40;

export function OperationDetails({ store, op }: { readonly store: Store; readonly op: number }) {
  const { run } = store;
  const { start, took } = run.op;
  const number = (store.proof?.run === run ? store.proof.finding.ops.indexOf(op) : -1) + 1;
  const messages = messagesOf(run, op);
  const [argument, result] = [run.value(op, 'asked'), run.value(op, 'answered')];
  return (
    <>
      <p class="kicker">
        {number > 0 && <i class="badge">{number}</i>} Operation {number > 0 && 'of the counterexample'}
      </p>
      <h1 class="code">{invocationLabel(run, op)}</h1>
      <Facts
        rows={[
          ['answer', <b key="answer">{completionLabel(run, op)}</b>],
          ['process', run.header.processes[run.op.process[op]!]!.name],
          ['node', run.nodeOf(op)],
          ['began', moment(start[op]!, 1e3)],
          ['took', took[op] === 0 ? 'never answered' : duration(run.end(op) - start[op]!)],
        ]}
      />
      <Value title="Argument" json={argument} label={invocationLabel(run, op)} />
      {result !== argument && <Value title="Result" json={result} label={short(parsed(result))} />}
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
    </>
  );
}

/** An argument or result in full, if its label omits something. */
function Value({
  title,
  json,
  label,
}: {
  readonly title: string;
  readonly json: string;
  readonly label: string;
}) {
  if (!label.includes('…') && json.length <= MAX_LABEL_LENGTH) return null;
  const value = parsed(json);
  if (value === null) return null;
  return (
    <section>
      <h2>
        {title} {Array.isArray(value) && <span class="soft">{counted(value.length, 'element')}</span>}
      </h2>
      <pre>{complete(json)}</pre>
    </section>
  );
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
