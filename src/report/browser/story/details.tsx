import { LEVEL } from '../format/tables.ts';
import { moment } from '../run/clock.ts';
import type { Selectable } from '../run/cursor.ts';
import { type Store, useView } from '../view/store.ts';
import { FaultDetails } from './fault-details.tsx';
import { MessageDetails } from './message-details.tsx';
import { NodeLog } from './node-log.tsx';
import { OperationDetails } from './operation-details.tsx';
import { Stack } from './stack.tsx';

/** The details of the selected operation, message, fault, log entry or node. */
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
      return <NodeDetails store={store} node={thing.id} />;
  }
}

function NodeDetails({ store, node }: { readonly store: Store; readonly node: number }) {
  const time = useView(store, (view) => view.cursor.time);
  return (
    <>
      <p class="kicker">Node</p>
      <h1>{store.run.header.nodes[node]}</h1>
      <NodeLog store={store} node={node} around={time} />
    </>
  );
}

function LogDetails({ store, id }: { readonly store: Store; readonly id: number }) {
  const { log, header, text } = store.run;
  const [title, ...rest] = text(log.text[id]!).split('\n');
  const node = log.node[id]! - 1;
  const isCrash = log.level[id] === LEVEL.crash;
  return (
    <>
      <p class="kicker">
        {header.nodes[node] ?? 'a program'}, {isCrash ? 'crash' : 'log'} at {moment(log.time[id]!, 1e3)}
      </p>
      <h1 class="code">{title}</h1>
      {isCrash ? <Stack lines={rest} /> : rest.length > 0 && <pre>{rest.join('\n')}</pre>}
      {node >= 0 && <NodeLog store={store} node={node} around={log.time[id]!} />}
    </>
  );
}
