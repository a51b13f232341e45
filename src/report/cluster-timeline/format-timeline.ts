import { cut, wrap } from '../layout.ts';
import type { Style } from '../style.ts';
import { seconds } from './entry.ts';
import type { Timeline } from './timeline.ts';

const MIN_LOG_WIDTH = 20;

/** Formats a timeline for a terminal, followed by the logs of stuck nodes. */
export function formatTimeline({ entries, logs }: Timeline, { paint, width }: Style, indent: string): string {
  const column = seconds(entries.at(-1)!.time).length;
  const room = width - indent.length - 2;
  const rows = entries.flatMap(({ time, kind, text, until }) => {
    if (kind === 'gap') return paint.dim(`${'...'.padStart(column)}  ${text}`);
    const duration = until === undefined ? '' : `, until ${seconds(until)}`;
    // Evidence can contain values of any size, so it is truncated.
    const lines = kind === 'evidence' ? [text + duration] : wrap(text + duration, room - column).split('\n');
    return lines.map((line, i) => {
      const row = `${(i === 0 ? seconds(time) : '').padStart(column)}  ${cut(line, room - column)}`;
      return kind === 'evidence' ? paint.bold(row) : row;
    });
  });
  const excerpts = Object.entries(logs).map(([node, lines]) => [
    paint.dim(`log of ${node} since its last start`),
    ...lines.flatMap((line) => logRows(line, room)).map((row) => `  ${row}`),
  ]);
  return [[paint.dim('timeline (s)'), ...rows], ...excerpts]
    .map((lines) => lines.map((line) => indent + line).join('\n'))
    .join('\n\n');
}

/** Continues a long log line on indented rows. Its reason usually comes last, after a time, a level and a source. */
function logRows(line: string, room: number): string[] {
  const width = Math.max(MIN_LOG_WIDTH, room - 2);
  if (cut(line, room) === line) return [line];
  // A line of JSON may have no space to break at.
  const rows = wrap(line, width)
    .split('\n')
    .flatMap((row) => row.match(new RegExp(`.{1,${width}}`, 'gsu')) ?? []);
  return rows.map((row, i) => (i === 0 ? row : `  ${row}`));
}
