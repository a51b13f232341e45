import type { NodeId } from '../../../core/faults/fault.ts';
import { foldedLine } from '../../../core/text/fold-log.ts';

const MAX_DISTINCT = 2_000;
const MAX_LENGTH = 300;
const MIN_REPEATS = 3;
const SHOWN_PER_NODE = 3;

/** A server that logs exactly the same line this often is in a loop. */
const LOOP_REPEATS = 100;

const LEADING_TIMESTAMP = /^[\d:./TZ+, -]{8,40} /;
const TIMES = /\d\d:\d\d:\d\d[.,\d]{0,10}|\b\d{10}[.\d]{0,10}/g;

interface Line {
  readonly node: NodeId;
  text: string;
  count: number;
  /** How often in a row only its timestamp has changed. */
  unchanged: number;
}

/** Counts the lines that servers log. Lines that differ only in their numbers are counted together. */
export class RepeatedLines {
  private readonly lines = new Map<string, Line>();

  add(node: NodeId, output: string): void {
    for (const raw of output.split('\n')) {
      const text = raw.slice(0, MAX_LENGTH).replace(LEADING_TIMESTAMP, '').trim();
      const key = `${node} ${text.replace(/\d+/g, '#')}`;
      if (text === '' || (!this.lines.has(key) && this.lines.size >= MAX_DISTINCT)) continue;
      const line = this.lines.get(key) ?? { node, text, count: 0, unchanged: 0 };
      line.unchanged = line.text.replace(TIMES, '') === text.replace(TIMES, '') ? line.unchanged + 1 : 0;
      line.text = text;
      line.count++;
      this.lines.set(key, line);
    }
  }

  /** Whether a server keeps logging the same line. The lines of a server that makes progress usually have changing numbers. */
  get showLoop(): boolean {
    return [...this.lines.values()].some(({ unchanged }) => unchanged >= LOOP_REPEATS);
  }

  /** The most frequent lines of each node, as `n1, 900 times: text`. */
  of(nodes: readonly NodeId[]): string[] {
    const frequent = [...this.lines.values()]
      .filter(({ count }) => count >= MIN_REPEATS)
      .sort((a, b) => b.count - a.count);
    return nodes
      .flatMap((name) => frequent.filter(({ node }) => node === name).slice(0, SHOWN_PER_NODE))
      .map(({ node, count, text, unchanged }) => `${node}, ${foldedLine(text, count, unchanged < count)}`);
  }
}
