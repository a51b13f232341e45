import { moment } from '../run/clock.ts';
import { SOURCE } from '../run/cursor.ts';
import { type ReadableLine, readableLine } from '../run/log-label.ts';
import type { LogRow } from '../run/log-rows.ts';
import type { Run } from '../run/run.ts';
import { Highlighted } from '../story/values.tsx';

/** The maximum number of characters in a row. The details of a line show all of it. */
const MAX_LENGTH = 1_000;
/** A match beyond this column may be out of view, so its row begins `CONTEXT` characters before it. */
const MAX_MATCH_COLUMN = 70;
const CONTEXT = 24;
/** The number of node colours in `log.css`. */
const COLOURS = 6;

interface Props {
  readonly run: Run;
  readonly row: LogRow;
  readonly position: number;
  readonly isCurrent: boolean;
  /** The text to highlight, and whether the user searches for it. */
  readonly pattern: RegExp | undefined;
  readonly isSearch: boolean;
}

/** A row of the log panel: time, node and text. */
export function LogLine({ run, row, position, isCurrent, pattern, isSearch }: Props) {
  const { nodes, hasStoredLogs } = run.header;
  const name = nodes[row.node] ?? '';
  const isUntimed = hasStoredLogs && row.time === 0 && row.source === SOURCE.step;
  // Without a time in its column, a line keeps its own timestamp.
  const readable = isUntimed ? { message: row.text, fields: '' } : readableLine(row.text);
  const { message, fields } = visiblePart(row.text, readable, isSearch ? pattern : undefined);
  return (
    <div
      id={`log-row-${position}`}
      class="log-row"
      role="option"
      tabIndex={-1}
      aria-selected={isCurrent}
      data-row={position}
      data-kind={row.kind}
    >
      <time>{isUntimed ? '–' : moment(row.time)}</time>
      <b data-colour={row.node % COLOURS} title={name}>
        {run.nodeNames.names.get(name)}
      </b>
      <span>
        {row.number !== undefined && <i class="badge">{row.number}</i>}
        <Highlighted text={message} pattern={pattern} />
        {fields !== '' && (
          <span class="soft">
            {'  '}
            <Highlighted text={fields} pattern={pattern} />
          </span>
        )}
      </span>
    </div>
  );
}

/** The part of a line that fits in a row, and includes the first match of a search. */
function visiblePart(
  line: string,
  { message, fields }: ReadableLine,
  search: RegExp | undefined,
): ReadableLine {
  const column = search === undefined ? 0 : `${message}  ${fields}`.search(search);
  const match = search === undefined ? -1 : line.search(search);
  if (match < 0 || (column >= 0 && column <= MAX_MATCH_COLUMN))
    return { message: shortened(message), fields: shortened(fields) };
  return {
    message: shortened(match <= MAX_MATCH_COLUMN ? line : `…${line.slice(match - CONTEXT)}`),
    fields: '',
  };
}

function shortened(text: string): string {
  return text.length <= MAX_LENGTH ? text : `${text.slice(0, MAX_LENGTH)}…`;
}
