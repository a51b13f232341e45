import { LEVEL } from '../format/tables.ts';
import { moment } from '../run/clock.ts';
import type { Selectable } from '../run/cursor.ts';
import type { Store } from '../view/store.ts';
import { FaultDetails } from './fault-details.tsx';
import { MessageDetails } from './message-details.tsx';
import { OperationDetails } from './operation-details.tsx';
import { Stack } from './stack.tsx';

/** The details of the selected operation, message, fault or log entry. */
export function Details({ store, thing }: { readonly store: Store; readonly thing: Selectable }) {
  switch (thing.kind) {
    case 'op':
      return <OperationDetails store={store} op={thing.id} />;
    case 'message':
      return <MessageDetails store={store} id={thing.id} />;
    case 'fault':
      return <FaultDetails store={store} id={thing.id} />;
    case 'log':
      return <LogDetails store={store} id={thing.id} />;
    case 'node':
      return null;
  }
}

function LogDetails({ store, id }: { readonly store: Store; readonly id: number }) {
  const { log, header, text } = store.run;
  const entry = text(log.text[id]!).trimEnd();
  const [error, ...frames] = entry.split('\n');
  const isCrash = log.level[id] === LEVEL.crash;
  return (
    <>
      <p class="kicker">{isCrash ? 'Crash' : 'Log line'}</p>
      <h1>
        {header.nodes[log.node[id]! - 1] ?? 'A client'} at {moment(log.time[id]!, 1e3)}
      </h1>
      <pre class="log-entry">{isCrash ? error : entry}</pre>
      {isCrash && <Stack lines={frames} />}
    </>
  );
}
