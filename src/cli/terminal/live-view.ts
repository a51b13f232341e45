import { clearScreenDown, cursorTo, moveCursor } from 'node:readline';
import { widthOf } from '../../report/layout.ts';
import type { Style } from '../../report/style.ts';
import type { Terminal } from './terminal.ts';

/** The redraw interval on a terminal, and the interval between progress lines without one, in ms. */
const DRAW_EVERY = 250;
const LINE_EVERY = 10_000;

export interface LiveView {
  /** Lines to draw, none wider than the style allows. */
  readonly lines: (style: Style) => string[];
  /** The view as a single line, for logs. */
  readonly line: () => string;
}

/**
 * Shows a live view while `body` runs. On an interactive terminal it is redrawn in place; otherwise one line is printed
 * periodically. `body` receives a function that prints a line above the view.
 */
export async function withLiveView<T>(
  view: LiveView,
  terminal: Terminal,
  body: (say: (line: string) => void) => Promise<T>,
): Promise<T> {
  if (!terminal.watched) return withLines(view, terminal, body);
  const { stderr } = process;
  const columns = () => stderr.columns ?? 80;
  let drawn: readonly string[] = [];
  const clear = () => {
    // If the window has become narrower since the last draw, a line may wrap to several rows.
    const height = drawn.reduce((sum, line) => sum + Math.max(1, Math.ceil(widthOf(line) / columns())), 0);
    moveCursor(stderr, 0, -height);
    // Ctrl-C echoes ^C, which moves the cursor.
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
  const timer = setInterval(() => draw(), DRAW_EVERY);
  try {
    return await body(draw);
  } finally {
    clearInterval(timer);
    clear();
  }
}

async function withLines<T>(
  { line }: LiveView,
  terminal: Terminal,
  body: (say: (line: string) => void) => Promise<T>,
): Promise<T> {
  const timer = setInterval(() => terminal.err(line()), LINE_EVERY);
  try {
    return await body((text) => terminal.err(text));
  } finally {
    clearInterval(timer);
  }
}
