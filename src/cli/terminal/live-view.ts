import { clearScreenDown, cursorTo, moveCursor } from 'node:readline';
import { widthOf } from '../../report/layout.ts';
import type { Style } from '../../report/style.ts';
import type { Terminal } from './terminal.ts';

/** The redraw interval on a terminal, and the interval between progress lines without one, in ms. */
const REDRAW_INTERVAL_MS = 250;
const LINE_INTERVAL_MS = 10_000;

export interface LiveView {
  /** Returns the lines to draw. No line may be wider than `style.width`. */
  readonly lines: (style: Style) => string[];
  /** Returns the view as a single line, for logs. */
  readonly line: () => string;
}

/**
 * Shows a live view while `body` runs. On an interactive terminal it is redrawn in place; otherwise one line is printed
 * periodically. `body` receives a function that prints a line above the view.
 */
export async function withLiveView<T>(
  view: LiveView,
  terminal: Terminal,
  body: (printAbove: (line: string) => void) => Promise<T>,
): Promise<T> {
  if (!terminal.watched) return withPeriodicLines(view, terminal, body);
  const { stderr } = process;
  const columns = () => stderr.columns ?? 80;
  let drawn: readonly string[] = [];
  const clear = () => {
    // If the window has become narrower since the last draw, a line may wrap to several rows.
    const height = drawn.reduce((sum, line) => sum + Math.max(1, Math.ceil(widthOf(line) / columns())), 0);
    moveCursor(stderr, 0, -height);
    // Return to the first column, because Ctrl-C echoes ^C, which moves the cursor.
    cursorTo(stderr, 0);
    clearScreenDown(stderr);
    drawn = [];
  };
  const draw = (above = '') => {
    // Buffer the writes, to avoid flicker.
    stderr.cork();
    clear();
    if (above !== '') terminal.err(above);
    const lines = view.lines({ paint: terminal.paintErr, width: columns() });
    drawn = lines.slice(0, (stderr.rows ?? 24) - 1);
    terminal.err(drawn.join('\n'));
    stderr.uncork();
  };
  const timer = setInterval(() => draw(), REDRAW_INTERVAL_MS);
  try {
    return await body(draw);
  } finally {
    clearInterval(timer);
    clear();
  }
}

async function withPeriodicLines<T>(
  { line }: LiveView,
  terminal: Terminal,
  body: (printAbove: (line: string) => void) => Promise<T>,
): Promise<T> {
  const timer = setInterval(() => terminal.err(line(), 'progress'), LINE_INTERVAL_MS);
  try {
    return await body((text) => terminal.err(text));
  } finally {
    clearInterval(timer);
  }
}
