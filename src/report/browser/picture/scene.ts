import { CLIENTS } from '../../../core/faults/fault.ts';
import { isTimed } from '../run/clock.ts';
import type { Run } from '../run/run.ts';
import type { View } from '../view/view.ts';

/** The width of the name column on the left, and of the right margin, in px. */
export const LEFT_MARGIN = 92;
export const RIGHT_MARGIN = 14;
/** Heights in px: the time axis, the fault labels, and the gap between clients and nodes. */
const AXIS = 22;
const FAULTS = 20;
const GAP = 12;
/** The minimum readable lane height, in px. If the lanes do not fit at this height, they scroll. */
const MIN_ROW_HEIGHT = 9;
const MAX_ROW_HEIGHT = 58;

/** A row of the picture: a lane of operations, a node's timeline, or both for a program that runs on that node. */
export interface Row {
  readonly name: string;
  /** The indexes of the lane and of the node, or -1 for none. */
  readonly lane: number;
  readonly node: number;
  readonly y: number;
  readonly height: number;
}

/** The layout of the lanes' canvas. */
export interface Scene {
  readonly rows: readonly Row[];
  readonly width: number;
  readonly height: number;
  readonly top: number;
  /** The total number of rows, and how many fit without scrolling. */
  readonly all: number;
  readonly shown: number;
  readonly x: (time: number) => number;
  readonly time: (x: number) => number;
  /** The row of a message's sender or recipient. */
  readonly rowOf: (endpoint: number) => Row | undefined;
}

type RowContent = Pick<Row, 'name' | 'lane' | 'node'>;

/** Computes the layout. `wanted` holds the names of the lanes to show, or is null to show all. */
export function sceneOf(
  run: Run,
  view: Pick<View, 'from' | 'to' | 'filter' | 'scroll'>,
  wanted: ReadonlySet<string> | null,
  width: number,
  height: number,
): Scene {
  const { nodes, processes } = run.header;
  const { clients, others } = contentOf(run, view, wanted);
  const top = AXIS + FAULTS;
  const room = height - top - GAP - 6;
  const all = clients.length + others.length;
  const shown = Math.min(all, Math.max(1, Math.floor(room / MIN_ROW_HEIGHT)));
  const scroll = Math.min(view.scroll, all - shown);
  // Pin the nodes at the bottom while the clients scroll, unless the nodes would take more than half of the rows.
  const pinned = others.length <= shown / 2 ? others.length : 0;
  const scrolling = pinned > 0 ? clients : [...clients, ...others];
  const visible = scrolling.slice(scroll, scroll + shown - pinned);
  const rows = positionRows(visible, pinned > 0 ? others : [], room, top + 4, wanted !== null);
  const byNode = new Map(rows.filter(({ node }) => node >= 0).map((row) => [row.node, row]));
  const byLane = new Map(rows.filter(({ lane }) => lane >= 0).map((row) => [row.lane, row]));
  const scale = (width - LEFT_MARGIN - RIGHT_MARGIN) / (view.to - view.from);
  return {
    rows,
    width,
    height,
    top,
    all,
    shown,
    x: (time) => LEFT_MARGIN + (time - view.from) * scale,
    time: (x) => view.from + (x - LEFT_MARGIN) / scale,
    rowOf: (endpoint) =>
      endpoint < nodes.length
        ? byNode.get(endpoint)
        : byLane.get(processes[endpoint - nodes.length]?.lane ?? -1),
  };
}

/** The rows, clients first. A node that hosts clients shares the row of its first client. */
function contentOf(run: Run, { filter }: Pick<View, 'filter'>, wanted: ReadonlySet<string> | null) {
  const { processes, nodes } = run.header;
  const homes = new Map(processes.map(({ lane, home }) => [lane, home]));
  const nodesWithClient = new Set<number>();
  const clients: RowContent[] = [];
  for (const [lane, name] of run.laneNames.entries()) {
    if (wanted !== null && !wanted.has(name)) continue;
    if (filter.process !== '' && processes[Number(filter.process)]?.lane !== lane) continue;
    const home = homes.get(lane) ?? -1;
    clients.push({ name, lane, node: home >= 0 && !nodesWithClient.has(home) ? home : -1 });
    nodesWithClient.add(home);
  }
  const others = nodes.flatMap((name, node): RowContent[] =>
    nodesWithClient.has(node) ? [] : [{ name, lane: -1, node }],
  );
  // Put the host on which the clients run first, so that it is next to the client lanes.
  others.sort((a, b) => Number(b.name === CLIENTS) - Number(a.name === CLIENTS));
  return { clients, others };
}

function positionRows(
  first: readonly RowContent[],
  second: readonly RowContent[],
  room: number,
  top: number,
  showsCounterexample: boolean,
): Row[] {
  const isClient = ({ lane }: RowContent) => lane >= 0;
  const clients = first.filter(isClient).length;
  const nodes = first.length + second.length - clients;
  const evenHeight = Math.min(room / (clients + nodes || 1), MAX_ROW_HEIGHT);
  // In a counterexample, client lanes get room for labels above and below their bars, at the nodes' expense.
  const isRoomy = showsCounterexample && clients > 0 && clients <= 5;
  const nodeHeight = isRoomy
    ? Math.min(Math.max((room - clients * 60) / (nodes || 1), Math.min(15, evenHeight)), 48)
    : evenHeight;
  const clientHeight = isRoomy ? Math.min((room - nodeHeight * nodes) / clients, 84) : evenHeight;
  let y = top;
  let previous: RowContent | undefined;
  return [...first, ...second].map((content) => {
    if (previous !== undefined && isClient(previous) && !isClient(content)) y += GAP;
    previous = content;
    const height = isClient(content) ? clientHeight : nodeHeight;
    y += height;
    return { ...content, y: y - height, height };
  });
}

/** Axis ticks at round times, at least 110 px apart. */
export function ticks(
  from: number,
  to: number,
  width: number,
): { readonly times: readonly number[]; readonly step: number } {
  const rough = Math.max(isTimed() ? 0 : 1, ((to - from) / width) * 110);
  const power = 10 ** Math.floor(Math.log10(rough));
  const step = [1, 2, 5, 10].map((n) => n * power).find((n) => n >= rough)!;
  const times: number[] = [];
  for (let t = Math.ceil(Math.max(0, from) / step) * step; t <= to; t += step) times.push(t);
  return { times, step };
}
