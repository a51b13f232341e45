import { faultName } from '../format/names.ts';
import { duration, moment } from '../run/clock.ts';
import type { Selectable } from '../run/cursor.ts';
import { completionLabel, invocationLabel } from '../run/operation-labels.ts';
import type { Run } from '../run/run.ts';
import { type Store, useView } from '../view/store.ts';

/** A two-line tooltip for the item under the pointer. */
export function Tip({ store, side }: { readonly store: Store; readonly side: number }) {
  const hover = useView(store, (view) => view.hover);
  const pointer = useView(store, (view) => view.pointer);
  if (hover === null || pointer?.side !== side) return null;
  const [title, subtitle] = describe(store.runs[side]!, hover);
  // Place the tooltip beside the pointer, on the side that has room.
  const isNearRightEdge = pointer.x > pointer.width - 280;
  const position = isNearRightEdge
    ? { right: `${pointer.width - pointer.x + 8}px` }
    : { left: `${pointer.x + 12}px` };
  return (
    <div class="tip" style={{ top: `${pointer.y + 18}px`, ...position }}>
      <b>{title}</b>
      <span>{subtitle}</span>
    </div>
  );
}

function describe(run: Run, { kind, id }: Selectable): readonly [string, string] {
  const { header, message, log } = run;
  switch (kind) {
    case 'op': {
      const node = run.nodeOf(id);
      const where = node === '' ? '' : ` at ${node}`;
      return [
        `${invocationLabel(run, id)}: ${completionLabel(run, id)}`,
        `${run.clientOf(id)}${where}, ${duration(run.end(id) - run.op.start[id]!)}`,
      ];
    }
    case 'message': {
      const isLost = message.took[id] === 0;
      const ends = `${run.endpoint(message.from[id]!)} to ${run.endpoint(message.to[id]!)}`;
      return [
        `${header.messageKinds[message.kind[id]!] || 'message'}${isLost ? ', lost' : ''}`,
        isLost ? ends : `${ends}, ${duration(message.took[id]! - 1)}`,
      ];
    }
    case 'fault': {
      const { kind: what, text, begin, end } = header.faults[id]!;
      return [`${faultName(what)} ${text}`, `${moment(begin)} to ${moment(end)}`];
    }
    case 'log':
      return [
        run.text(log.text[id]!).split('\n')[0]!,
        `${header.nodes[log.node[id]! - 1] ?? 'a program'} at ${moment(log.time[id]!, 1e3)}`,
      ];
    case 'node':
      return [header.nodes[id]!, 'click to filter the log by this node'];
  }
}
