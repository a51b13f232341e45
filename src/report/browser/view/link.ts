import type { Selectable } from '../run/cursor.ts';
import { type Filter, NO_FILTER } from '../run/filter.ts';
import type { View } from './view.ts';

const ITEM_KINDS = ['op', 'message', 'fault', 'log'] as const satisfies readonly Selectable['kind'][];

/** The URL fragment that restores this view. */
export function linkTo(view: View): string {
  const { side, from, to, finding, lanes, scroll, selected, cursor, filter, log } = view;
  const parts = new URLSearchParams({
    t: `${from}~${to}`,
    at: [cursor.time, cursor.source, cursor.index].join('~'),
    lanes,
  });
  if (side > 0) parts.set('run', String(side));
  if (scroll > 0) parts.set('scroll', String(scroll));
  if (finding > 0) parts.set('finding', String(finding));
  if (selected !== null) parts.set(selected.kind, String(selected.id));
  for (const [name, value] of Object.entries(filter)) if (value !== '') parts.set(`only-${name}`, value);
  if (log.node !== '') parts.set('log-node', log.node);
  if (log.search !== '') parts.set('search', log.search);
  if (log.events) parts.set('events', '1');
  return `#${parts}`;
}

/** Parses a URL fragment into a view. Invalid parts are ignored. */
export function viewOf(hash: string): Partial<View> {
  const params = new URLSearchParams(hash.slice(1));
  const [from, to] = numbers(params.get('t'));
  if (from === undefined || to === undefined || to <= from) return {};
  const [time = to, source = 9, index = 0] = numbers(params.get('at'));
  const kind = ITEM_KINDS.find((name) => params.has(name));
  const filter = Object.fromEntries(
    Object.keys(NO_FILTER).map((name) => [name, params.get(`only-${name}`) ?? '']),
  ) as unknown as Filter;
  return {
    side: number(params.get('run')),
    from,
    to,
    finding: number(params.get('finding')),
    lanes: params.get('lanes') === 'all' ? 'all' : 'proof',
    scroll: number(params.get('scroll')),
    cursor: { time, source, index },
    selected: kind === undefined ? null : { kind, id: number(params.get(kind)) },
    filter,
    log: {
      node: params.get('log-node') ?? '',
      search: params.get('search') ?? '',
      events: params.has('events'),
    },
  };
}

function numbers(text: string | null): number[] {
  const values = (text ?? '').split('~').map(Number);
  return text !== null && values.every(Number.isFinite) ? values : [];
}

function number(text: string | null): number {
  const value = Number(text ?? 0);
  return Number.isSafeInteger(value) && value >= 0 ? value : 0;
}
