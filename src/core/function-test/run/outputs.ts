import type { NodeId } from '../../faults/fault.ts';
import type { ProgramOutput } from '../../spec/outcome.ts';
import { lastToShow } from '../../text/last-lines.ts';
import { inSeconds, type Nanos } from '../../world/nanos.ts';
import type { Hosts } from './hosts.ts';

/** Characters of output kept per host. The buffer grows to twice this size before it is trimmed, since trimming copies it. */
const MAX_OUTPUT_LENGTH = 1_000_000;

/** Lines per host that are shown with a failure. More are shown if the output ends with an error. */
const LAST_LINES = 5;

/** Lines kept per host, from which the lines shown with a failure are chosen. */
const KEPT_LINES = 100;

/** Limits for `printed`: lines across all hosts, and characters per line. */
const MAX_LINES = 1_000;
const MAX_LINE_LENGTH = 2_000;

/** A line of output, and the time at which it began. */
interface Line {
  readonly host: NodeId;
  readonly at: Nanos;
  text: string;
  isWhole: boolean;
}

/** Returns a log file for each host that has output. A long log loses its first line, which may begin within a secret. */
export function logsOf(hosts: Pick<Hosts, 'names' | 'outputOf'>): Record<string, string> {
  return Object.fromEntries(
    hosts.names.flatMap((host) => {
      const text = hosts.outputOf(host).slice(-MAX_OUTPUT_LENGTH);
      const log = text.length < MAX_OUTPUT_LENGTH ? text : text.replace(/^.*\n?/, '');
      return log === '' ? [] : [[`${host}/output.log`, log]];
    }),
  );
}

/** Collects the output of all programs, by host. */
export class Outputs {
  private readonly texts = new Map<NodeId, string>();
  private readonly lines = new Map<NodeId, Line[]>();
  /** The first lines of all hosts, in chronological order. */
  private readonly firstLines: Line[] = [];
  private lineCount = 0;

  /** Appends output. If `isShown` is false, the text is kept but left out of `printed`. */
  add(host: NodeId, text: string, at: Nanos, isShown = true): void {
    const all = `${this.texts.get(host) ?? ''}${text}`;
    this.texts.set(host, all.length > 2 * MAX_OUTPUT_LENGTH ? all.slice(-MAX_OUTPUT_LENGTH) : all);
    const lines = this.lines.get(host) ?? [];
    for (const part of text.split(/(?<=\n)/)) {
      const last = lines.at(-1);
      const isWhole = part.endsWith('\n');
      if (last === undefined || last.isWhole)
        lines.push(this.startLine({ host, at, text: part, isWhole }, isShown));
      else Object.assign(last, { text: last.text + part, isWhole });
    }
    if (lines.length > 2 * KEPT_LINES) lines.splice(0, lines.length - KEPT_LINES);
    this.lines.set(host, lines);
  }

  private startLine(line: Line, isShown: boolean): Line {
    if (!isShown || line.text.trim() === '') return line;
    this.lineCount++;
    if (this.firstLines.length < MAX_LINES) this.firstLines.push(line);
    return line;
  }

  /** Returns the output of all hosts in chronological order, or undefined if there is none. */
  printed(): ProgramOutput | undefined {
    if (this.lineCount === 0) return undefined;
    const lines = this.firstLines.map(({ host, at, text }) => ({
      host,
      at,
      text: text.trimEnd().slice(0, MAX_LINE_LENGTH),
    }));
    return { lines, more: this.lineCount - lines.length };
  }

  /** Returns a host's output, or only its end if it is long. */
  textOf(host: NodeId): string {
    return (this.texts.get(host) ?? '').slice(-MAX_OUTPUT_LENGTH);
  }

  /** Returns the last lines of each host that has output, with their times: `3.201 s  listening`. */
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
