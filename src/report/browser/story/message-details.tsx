import { faultName } from '../format/names.ts';
import { FATE } from '../format/tables.ts';
import { duration, moment } from '../run/clock.ts';
import { parsed } from '../run/operation-labels.ts';
import type { Run } from '../run/run.ts';
import type { Store } from '../view/store.ts';
import { Facts } from './facts.tsx';

const FATES: Readonly<Record<number, string>> = {
  [FATE.lost]: 'lost in transit',
  [FATE.unmet]: 'never received',
};

export function MessageDetails({ store, id }: { readonly store: Store; readonly id: number }) {
  const { run } = store;
  const { message, header } = run;
  const [from, to] = [message.from[id]!, message.to[id]!];
  const [sent, took] = [message.sent[id]!, message.took[id]!];
  const fate = FATES[message.fate[id]!];
  return (
    <>
      <p class="kicker">Message{fate !== undefined && <b class="lost"> {fate}</b>}</p>
      <h1>{header.messageKinds[message.kind[id]!] || 'message'}</h1>
      <Facts
        rows={[
          ['from', run.endpoint(from)],
          ['to', run.endpoint(to)],
          ['sent', moment(sent, 1e3)],
          ['took', took === 0 ? '' : duration(took - 1)],
          ['active faults', fate === undefined ? '' : <Cause store={store} time={sent} />],
        ]}
      />
      <section>
        <h2>Content</h2>
        <pre>{contentOf(run, id)}</pre>
      </section>
    </>
  );
}

/** Links to the latest network or process fault that was active when a lost message was sent. */
function Cause({ store, time }: { readonly store: Store; readonly time: number }) {
  const { faults } = store.run.header;
  const id = faults.findLastIndex(
    ({ kind, begin, end }) => !/^(clock|disk)\//.test(kind) && begin <= time && end >= time,
  );
  if (id < 0) return 'no fault';
  return (
    <button type="button" class="quiet" onClick={() => store.select({ kind: 'fault', id })}>
      {faultName(faults[id]!.kind)} {faults[id]!.text}
    </button>
  );
}

/** Formats a message as JSON, with short lists on one line. If the message has a `text` field, that text comes first, unescaped. */
function contentOf(run: Run, id: number): string {
  const content = parsed(run.text(run.message.text[id]!));
  const text = (content as { readonly text?: unknown } | null)?.text;
  if (typeof text === 'string') {
    const { text: _, ...rest } = content as Readonly<Record<string, unknown>>;
    return `${text}\n\n${JSON.stringify(rest)}`;
  }
  return JSON.stringify(content, null, 1).replace(/\n\s+(?=[\d"\]}])(?=[^\n]{0,12}[,\n\]])/g, ' ');
}

/** The SQL statement in a packet, and the client's port, which identifies its connection. */
export function statementOf(
  run: Run,
  id: number,
): { readonly sql: string; readonly port: string } | undefined {
  const { sql, ports } = (parsed(run.text(run.message.text[id]!)) ?? {}) as Readonly<Record<string, unknown>>;
  return typeof sql === 'string' && typeof ports === 'string'
    ? { sql, port: ports.split(' ')[0]! }
    : undefined;
}

interface LineProps {
  readonly store: Store;
  readonly id: number;
  readonly since: number;
}

/** One row in a list of messages: time, sender, receiver and kind. */
export function MessageLine({ store, id, since }: LineProps) {
  const { message, header } = store.run;
  const fate = FATES[message.fate[id]!];
  const statement = statementOf(store.run, id);
  return (
    <li>
      <button
        type="button"
        onClick={() => store.select({ kind: 'message', id })}
        onMouseEnter={() => store.set({ hover: { kind: 'message', id }, pointer: null })}
        onMouseLeave={() => store.set({ hover: null })}
      >
        <time>+{duration(message.sent[id]! - since)}</time> {store.run.endpoint(message.from[id]!)}
        {statement && `:${statement.port}`} → {store.run.endpoint(message.to[id]!)}{' '}
        <b>{statement?.sql ?? header.messageKinds[message.kind[id]!]}</b>
        {fate !== undefined && <span class="lost"> {fate}</span>}
      </button>
    </li>
  );
}
