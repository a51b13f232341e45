import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { type Cursor, compare } from '../run/cursor.ts';
import { type LogRow, searchPattern } from '../run/log-rows.ts';
import { patternOf } from '../run/mentions.ts';
import { binarySearch } from '../run/search.ts';
import { type Store, useView } from '../view/store.ts';
import { LogLine } from './log-line.tsx';

/** The height of a row in px, as in `log.css`. */
const ROW_HEIGHT = 20;
/** The number of rows that are rendered beyond each end of the visible rows. */
const OVERSCAN = 12;

interface Props {
  readonly store: Store;
  readonly rows: readonly LogRow[];
  readonly search: string;
  /** The values to highlight if there is no search. */
  readonly values: readonly string[];
}

/** A scrolling list that renders only its visible rows, and follows the cursor. */
export function LogList({ store, rows, search, values }: Props) {
  const { run } = store;
  const list = useRef<HTMLDivElement>(null);
  const cursor = useView(store, (view) => view.cursor);
  const [height, setHeight] = useState(0);
  const [top, setTop] = useState(0);
  const { first, after } = rowsAt(rows, cursor);
  const cursorY = first * ROW_HEIGHT;
  const isCursorVisible = after * ROW_HEIGHT >= top && cursorY <= top + height;
  const centre = () => {
    list.current!.scrollTop = Math.round((cursorY - height / 2) / ROW_HEIGHT) * ROW_HEIGHT;
    setTop(list.current!.scrollTop);
  };
  useLayoutEffect(() => {
    // `offsetHeight` includes the horizontal scroll bar, which comes and goes with long lines.
    const measure = () => setHeight(list.current!.offsetHeight);
    const observer = new ResizeObserver(measure);
    observer.observe(list.current!);
    measure();
    return () => observer.disconnect();
  }, []);
  useLayoutEffect(centre, [rows, height]);
  // A clicked row stays under the pointer. Any other move of the cursor also keeps a few rows of context in view.
  const clicked = useRef<Cursor | null>(null);
  useLayoutEffect(() => {
    const offset = cursorY - list.current!.scrollTop;
    if (cursor !== clicked.current && (offset < 2 * ROW_HEIGHT || offset > height - 3 * ROW_HEIGHT)) centre();
  }, [cursor]);

  const begin = Math.max(0, Math.min(Math.floor(top / ROW_HEIGHT), rows.length) - OVERSCAN);
  const end = Math.ceil((top + height) / ROW_HEIGHT) + OVERSCAN;
  const pattern = searchPattern(search) ?? patternOf(values);
  const onClick = ({ target }: MouseEvent) => {
    const row = rows[Number((target as Element).closest<HTMLElement>('[data-row]')?.dataset.row)];
    // A drag selects text.
    if (row === undefined || getSelection()?.isCollapsed === false) return;
    selectRow(store, row);
    clicked.current = row;
  };
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.key !== 'ArrowUp' && event.key !== 'ArrowDown') return;
    event.preventDefault();
    selectAdjacentRow(store, rows, event.key === 'ArrowUp' ? -1 : 1);
  };
  return (
    <div class="log-frame">
      <div
        ref={list}
        class="log-list"
        role="listbox"
        aria-label="Log lines"
        aria-activedescendant={after > first ? `log-row-${first}` : undefined}
        tabIndex={0}
        onScroll={(event) => setTop(event.currentTarget.scrollTop)}
        onClick={onClick}
        onKeyDown={onKeyDown}
      >
        <div
          class="log-rows"
          style={{ height: `${rows.length * ROW_HEIGHT + 2}px`, paddingTop: `${begin * ROW_HEIGHT}px` }}
        >
          {rows.slice(begin, end).map((row, i) => (
            <LogLine
              key={begin + i}
              run={run}
              row={row}
              position={begin + i}
              isCurrent={begin + i >= first && begin + i < after}
              pattern={pattern}
              isSearch={search !== ''}
            />
          ))}
          {after === first && <div class="log-cursor" style={{ top: `${cursorY}px` }} />}
        </div>
      </div>
      {height > 0 && !isCursorVisible && (
        <button type="button" class="plain to-cursor" onClick={centre}>
          {cursorY < top ? '↑' : '↓'} Back to the cursor
        </button>
      )}
    </div>
  );
}

/** The range of the rows that are at a cursor. It is empty if the cursor is between rows. */
function rowsAt(rows: readonly LogRow[], cursor: Cursor): { readonly first: number; readonly after: number } {
  return {
    first: binarySearch(rows.length, (i) => compare(rows[i]!, cursor) >= 0),
    after: binarySearch(rows.length, (i) => compare(rows[i]!, cursor) > 0),
  };
}

function selectRow(store: Store, row: LogRow): void {
  store.set({ cursor: row, selected: row.item ?? null, playing: false });
}

/** Selects the first row after the cursor, or the last row before it. The ends of the list wrap around. */
export function selectAdjacentRow(store: Store, rows: readonly LogRow[], direction: 1 | -1): void {
  const { first, after } = rowsAt(rows, store.view.cursor);
  const row = rows.at(direction === 1 ? after % rows.length : first - 1);
  if (row !== undefined) selectRow(store, row);
}
