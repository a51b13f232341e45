import { clearLine, cursorTo } from 'node:readline';
import type { Terminal } from './terminal.ts';
import { roughly } from './time-left.ts';

/** The redraw interval of the bar, and the interval between progress lines without a terminal, in ms. */
const BAR_EVERY = 100;
const LINE_EVERY = 10_000;

/** Prints something while progress is shown, without mixing it into the progress line. */
export type PrintAbove = (print: () => void) => void;

/** Shows progress while `body` runs: a bar on an interactive terminal, and otherwise a periodic line. */
export async function withProgress<T>(
  what: { readonly total: number; readonly unit: string; readonly done: () => number },
  terminal: Terminal,
  body: (above: PrintAbove) => Promise<T>,
): Promise<T> {
  const end = terminal.watched ? await showBar(what) : printLines(what, terminal);
  try {
    return await body(terminal.watched ? aboveBar : (print) => print());
  } finally {
    end();
  }
}

/** Clears the bar and prints. The next update redraws the bar below. */
function aboveBar(print: () => void): void {
  cursorTo(process.stderr, 0);
  clearLine(process.stderr, 0);
  print();
}

type Progress = Parameters<typeof withProgress>[0];

/** Makes a function that estimates the remaining time from the pace so far. `total` may change meanwhile. */
function timeLeft(what: Progress): () => string {
  const began = performance.now();
  return () => {
    const done = what.done();
    if (done === 0 || done >= what.total) return '';
    return `, about ${roughly(((performance.now() - began) / done) * (what.total - done))} left`;
  };
}

async function showBar(what: Progress): Promise<() => void> {
  const { unit, done } = what;
  const left = timeLeft(what);
  const { Presets, SingleBar } = await import('cli-progress');
  const format = ` {bar} {value} of {total} ${unit} · {duration_formatted}{left}`;
  const bar = new SingleBar({ format, clearOnComplete: true, hideCursor: true }, Presets.shades_classic);
  bar.start(what.total, 0, { left: '' });
  const timer = setInterval(() => {
    bar.setTotal(what.total);
    bar.update(done(), { left: left() });
  }, BAR_EVERY);
  return () => {
    clearInterval(timer);
    bar.stop();
  };
}

function printLines(what: Progress, terminal: Terminal): () => void {
  const { unit, done } = what;
  const left = timeLeft(what);
  let printed = 0;
  const timer = setInterval(() => {
    if (done() === printed) return;
    printed = done();
    terminal.err(`${printed} of ${what.total} ${unit}${left()}`);
  }, LINE_EVERY);
  return () => clearInterval(timer);
}
