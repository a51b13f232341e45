import { clearLine, cursorTo } from 'node:readline';
import type { Terminal } from './terminal.ts';
import { roughly } from './time-left.ts';

/** How often a bar is drawn anew, and how often a line is printed without a terminal (ms). */
const BAR_EVERY = 100;
const LINE_EVERY = 10_000;

/** Prints something while progress is shown, so that neither stands in the other's line. */
export type PrintAbove = (print: () => void) => void;

/** Shows how far something has come while `body` goes on: a bar for someone who watches, else a line now and then. */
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

/** The bar is drawn anew below. */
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
