import type { Edge, Finding } from '../format/header.ts';
import { REASONS } from '../format/names.ts';
import type { Run } from '../run/run.ts';

const WIDTH = 344;
const BOX = { width: 84, height: 30 };

interface Point {
  readonly x: number;
  readonly y: number;
}

/** Positions for four operations, clockwise from the top left. */
const SQUARE: readonly Point[] = [
  { x: 52, y: 26 },
  { x: 292, y: 26 },
  { x: 292, y: 142 },
  { x: 52, y: 142 },
];
/** Positions for three operations: one above the other two. */
const TRIANGLE: readonly Point[] = [{ x: 172, y: 26 }, SQUARE[2]!, SQUARE[3]!];

/** Draws a dependency cycle of operations, and lists the reason for each edge below it. */
export function Cycle({ run, finding }: { readonly run: Run; readonly finding: Finding }) {
  const { edges, ops, names } = finding;
  const members = [...new Set(edges.flatMap(({ from, to }) => [from, to]))];
  const { positions, height } = layout(members.length);
  const positionOf = (op: number) => positions[members.indexOf(op)]!;
  const nameOf = (op: number) => names[ops.indexOf(op)] || run.header.functions[run.op.f[op]!]!;
  const numberOf = (op: number) => ops.indexOf(op) + 1;
  return (
    <figure class="cycle">
      <svg viewBox={`0 0 ${WIDTH} ${height}`} role="img" aria-label="The cycle; its edges are listed below">
        <defs>
          <marker id="tip" viewBox="0 0 8 8" refX="7" refY="4" markerWidth="7" markerHeight="7" orient="auto">
            <path d="M0 0.5 8 4 0 7.5z" />
          </marker>
        </defs>
        {edges.map((edge, i) => (
          <Arrow
            key={i}
            edge={edge}
            a={positionOf(edge.from)}
            b={positionOf(edge.to)}
            isPair={members.length === 2}
          />
        ))}
        {members.map((op) => (
          <g key={op} transform={`translate(${positionOf(op).x} ${positionOf(op).y})`}>
            <rect x={-BOX.width / 2} y={-BOX.height / 2} width={BOX.width} height={BOX.height} rx="15" />
            <circle cx={-BOX.width / 2 + 15} r="9" />
            <text x={-BOX.width / 2 + 15} y="4" class="number">
              {numberOf(op)}
            </text>
            <text x="11" y="4" class="name">
              {nameOf(op).slice(0, 9)}
            </text>
          </g>
        ))}
      </svg>
      <ol class="reasons">
        {edges.map(({ from, to, kind, text }, i) => (
          <li key={i}>
            <span>
              <i class="badge">{numberOf(from)}</i> <b>{REASONS[kind] ?? kind}</b>{' '}
              <i class="badge">{numberOf(to)}</i>
              {kind.length === 2 && <small> {kind}</small>}
            </span>
            {text}
          </li>
        ))}
      </ol>
    </figure>
  );
}

function layout(members: number): { readonly positions: readonly Point[]; readonly height: number } {
  if (members === 2)
    return {
      positions: [
        { x: 62, y: 54 },
        { x: WIDTH - 62, y: 54 },
      ],
      height: 108,
    };
  if (members <= 4) return { positions: members === 3 ? TRIANGLE : SQUARE, height: 170 };
  const height = Math.max(280, members * 36);
  const positions = Array.from({ length: members }, (_, i) => {
    const angle = (2 * Math.PI * i) / members - Math.PI / 2;
    return { x: WIDTH / 2 + Math.cos(angle) * 122, y: height / 2 + Math.sin(angle) * (height / 2 - 24) };
  });
  return { positions, height };
}

interface ArrowProps {
  readonly edge: Edge;
  readonly a: Point;
  readonly b: Point;
  readonly isPair: boolean;
}

function Arrow({ edge, a, b, isPair }: ArrowProps) {
  const { path, label } = isPair ? curved(a, b) : straight(a, b);
  return (
    <g>
      <path d={path} class="edge" marker-end="url(#tip)" />
      <text x={label.x} y={label.y} class="why">
        {REASONS[edge.kind] ?? edge.kind}
      </text>
    </g>
  );
}

/** A curved arrow, for a cycle of two operations: one arrow passes above, the other below. */
function curved(a: Point, b: Point): { readonly path: string; readonly label: Point } {
  const side = a.x < b.x ? -1 : 1;
  const [from, to] = [a.x - side * 10, b.x + side * 10];
  const y = a.y + side * 16;
  const controlY = y + side * 26;
  return {
    path: `M${from} ${y}C${from - side * 40} ${controlY} ${to + side * 40} ${controlY} ${to} ${y}`,
    label: { x: (a.x + b.x) / 2, y: y + side * 30 + 4 },
  };
}

function straight(a: Point, b: Point): { readonly path: string; readonly label: Point } {
  const [from, to] = [borderOf(a, b), borderOf(b, a)];
  return {
    path: `M${from.x} ${from.y}L${to.x} ${to.y}`,
    label: { x: (from.x + to.x) / 2, y: (from.y + to.y) / 2 + 4 },
  };
}

/** The point at which an arrow from box `a` to box `b` leaves `a`. */
function borderOf(a: Point, b: Point): Point {
  const [dx, dy] = [b.x - a.x, b.y - a.y];
  const scale = Math.min(
    (BOX.width / 2 + 5) / Math.abs(dx || 1e-9),
    (BOX.height / 2 + 5) / Math.abs(dy || 1e-9),
  );
  return { x: a.x + dx * scale, y: a.y + dy * scale };
}
