import { faultName } from '../format/names.ts';
import { FATE, OUTCOMES } from '../format/tables.ts';
import { duration, moment } from '../run/clock.ts';
import type { Run } from '../run/run.ts';
import { binarySearch } from '../run/search.ts';
import type { Store } from '../view/store.ts';
import { Facts } from './facts.tsx';

export function FaultDetails({ store, id }: { readonly store: Store; readonly id: number }) {
  const { kind, text, damaged = '', begin, end, isPermanent } = store.run.header.faults[id]!;
  const length = end - begin;
  return (
    <>
      <p class="kicker">Fault</p>
      <h1>{faultName(kind)}</h1>
      <Facts
        rows={[
          ['what', text],
          ['damaged', damaged],
          ['began', moment(begin)],
          ['ended', isPermanent ? 'never' : moment(end)],
          ['lasted', duration(length)],
          ['operations invoked', begunWithin(store.run, begin, end)],
          ['messages lost', lostWithin(store.run, begin, end)],
        ]}
      />
      <p>
        <button
          type="button"
          class="plain"
          onClick={() => store.window(begin - length * 0.15, end + length * 0.15)}
        >
          Zoom to this fault
        </button>
      </p>
    </>
  );
}

/** Counts the operations that began in this interval by outcome: `12 ok, 3 failed, 0 unknown`. */
function begunWithin({ op: { start, outcome } }: Run, begin: number, end: number): string {
  const counts = OUTCOMES.map(() => 0);
  const from = binarySearch(start.length, (i) => start[i]! >= begin);
  for (let op = from; op < start.length && start[op]! <= end; op++) counts[outcome[op]!]!++;
  return `${counts[0]} ok, ${counts[1]} failed, ${counts[2]} unknown`;
}

function lostWithin({ message: { sent, fate } }: Run, begin: number, end: number): string {
  if (sent.length === 0) return '';
  let lost = 0;
  const from = binarySearch(sent.length, (i) => sent[i]! >= begin);
  for (let i = from; i < sent.length && sent[i]! <= end; i++) lost += Number(fate[i] === FATE.lost);
  return String(lost);
}
