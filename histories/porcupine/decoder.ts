import { Collector } from '../collector.ts';
import type { Decoded, Decoder } from '../decoder.ts';
import { HistoryFileError } from '../history-file-error.ts';
import { ExactJson, jsonSyntaxError } from '../json/exact-json.ts';
import { type Call, withNames } from './calls.ts';
import { momentsOf } from './moments.ts';
import { readPrinted } from './printed.ts';

/** Matches Go's `%+v` output, whose field names have no quotes. */
const GO_PRINTED = /^[[\s]*&?\{\s*\w+:/;

/**
 * Parses Porcupine's operations (`ClientId`, `Input`, `Call`, `Output`, `Return`) or events (`ClientId`, `Kind`, `Value`, `Id`),
 * as a JSON list, JSON lines or Go's `%+v` output. Inputs and outputs must follow Porcupine's examples: registers, key-value
 * stores or sets.
 */
export class PorcupineDecoder implements Decoder {
  private readonly path: string;
  private readonly chunks: string[] = [];

  /** `path` is used in error messages. */
  constructor(path: string) {
    this.path = path;
  }

  push(text: string): void {
    this.chunks.push(text);
  }

  end(): Decoded {
    const text = this.chunks.join('');
    const records = GO_PRINTED.test(text)
      ? readPrinted(text, this.path)
      : text.trimStart().startsWith('[')
        ? this.parseJson(text, 1)
        : this.parseLines(text);
    if (!Array.isArray(records)) throw this.error(1, 'the operations must be a list');
    const moments = this.withFileErrors(() => momentsOf(records));
    const calls = this.withFileErrors(() => withNames(moments));
    const collector = new Collector(this.path);
    for (const { call, isCall } of moments) collector.add(eventOf(calls.get(call)!, isCall), 1);
    return collector.finish();
  }

  private parseLines(text: string): unknown[] {
    return text.split('\n').flatMap((row, i) => (row.trim() === '' ? [] : [this.parseJson(row, i + 1)]));
  }

  private parseJson(text: string, line: number): unknown {
    const value = new ExactJson().parse(text);
    if (value === undefined) throw this.error(line, `this is not JSON: ${jsonSyntaxError(text)}`);
    return value;
  }

  private withFileErrors<T>(work: () => T): T {
    try {
      return work();
    } catch (error) {
      throw this.error(undefined, (error as Error).message, error);
    }
  }

  private error(line: number | undefined, problem: string, cause?: unknown): HistoryFileError {
    return new HistoryFileError(this.path, line, problem, { cause });
  }
}

function eventOf({ process, f, key, argument, result, outcome, error, from, to }: Call, isCall: boolean) {
  const common = { process, f, key };
  if (isCall) return { ...common, type: 'invoke' as const, value: argument, time: from };
  return { ...common, type: outcome, value: outcome === 'ok' ? result : argument, error, time: to };
}
