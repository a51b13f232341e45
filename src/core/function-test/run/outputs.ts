import type { NodeId } from '../../faults/fault.ts';
import type { Printed } from '../../spec/outcome.ts';
import { lastToShow } from '../../text/last-lines.ts';
import { inSeconds, type Nanos } from '../../world/nanos.ts';

/** Characters of output that are kept of each host. Up to twice as many are in memory, since each cut copies the rest. */
const LONGEST = 1_000_000;

/** Lines of each host that are shown with a failure; more where an error was printed last. */
const LAST_LINES = 5;

/** Lines of each host from which they are taken. */
const KEPT_LINES = 100;

/** Lines of all hosts that are kept to be shown, and characters of each. */
const MAX_LINES = 1_000;
const LONGEST_LINE = 2_000;

/** A line of output, and the time at which it began. */
interface Line {
  readonly host: NodeId;
  readonly at: Nanos;
  text: string;
  isWhole: boolean;
}

/** Output of all programs, by their hosts. */
export class Outputs {
  private readonly texts = new Map<NodeId, string>();
  private readonly lines = new Map<NodeId, Line[]>();
  /** The first lines of all hosts, in their order. */
  private readonly first: Line[] = [];
  private count = 0;

  /** `isShown`: whether people see it beside the result; it is kept in any case. */
  add(host: NodeId, text: string, at: Nanos, isShown = true): void {
    const all = `${this.texts.get(host) ?? ''}${text}`;
    this.texts.set(host, all.length > 2 * LONGEST ? all.slice(-LONGEST) : all);
    const lines = this.lines.get(host) ?? [];
    for (const part of text.split(/(?<=\n)/)) {
      const last = lines.at(-1);
      const isWhole = part.endsWith('\n');
      if (last === undefined || last.isWhole)
        lines.push(this.begun({ host, at, text: part, isWhole }, isShown));
      else Object.assign(last, { text: last.text + part, isWhole });
    }
    if (lines.length > 2 * KEPT_LINES) lines.splice(0, lines.length - KEPT_LINES);
    this.lines.set(host, lines);
  }

  private begun(line: Line, isShown: boolean): Line {
    if (!isShown || line.text.trim() === '') return line;
    this.count++;
    if (this.first.length < MAX_LINES) this.first.push(line);
    return line;
  }

  /** Gives the output of all hosts in its order; undefined where there is none. */
  printed(): Printed | undefined {
    if (this.count === 0) return undefined;
    const lines = this.first.map(({ host, at, text }) => ({
      host,
      at,
      text: text.trimEnd().slice(0, LONGEST_LINE),
    }));
    return { lines, more: this.count - lines.length };
  }

  /** Gives the output of a host, or the end of it. */
  textOf(host: NodeId): string {
    return (this.texts.get(host) ?? '').slice(-LONGEST);
  }

  /** Gives the last lines of each host that has printed something, with their times: `3.201 s  listening`. */
  lastLines(): Readonly<Record<NodeId, readonly string[]>> {
    return Object.fromEntries(
      [...this.lines].map(([host, lines]) => {
        const texts = lines.map(({ text }) => text.trimEnd());
        const last = lastToShow(texts, LAST_LINES);
        return [host, last.map((i) => `${inSeconds(lines[i]!.at)}  ${texts[i]}`)];
      }),
    );
  }
}
