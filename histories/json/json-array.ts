import type { Calls } from '../calls.ts';
import { Collector } from '../collector.ts';
import type { Decoded, Decoder } from '../decoder.ts';
import { explainInvalidEvent, isEvent, normalizeFields } from '../event.ts';
import { HistoryFileError } from '../history-file-error.ts';
import { ExactJson, JSON_STRING, jsonSyntaxError } from './exact-json.ts';
import { OmittedFields } from './omitted-fields.ts';

/** The text of one array element, and the line on which it begins. */
interface Element {
  readonly text: string;
  readonly line: number;
}

/** The beginning of an object whose first field is the list of events. */
const WRAPPER = /^\s*\{\s*"[^"]*"\s*:\s*(?=\[)/;

const TOKEN = new RegExp(String.raw`${JSON_STRING}|[[\]{},\n]`, 'gs');

/** Parses events in one JSON array, as elle-cli uses, or in a field of an object. A truncated last event is dropped with a warning. */
export class JsonArrayDecoder implements Decoder {
  private readonly collector: Collector;
  private readonly json = new ExactJson();
  private readonly leftOut = new OmittedFields();
  private readonly chunks: string[] = [];

  /** `path` is used in error messages. `calls` validates the pairing of invocations and completions. */
  constructor(path: string, calls?: Calls) {
    this.collector = new Collector(path, calls);
  }

  push(text: string): void {
    this.chunks.push(text);
  }

  end(): Decoded {
    const text = this.chunks.join('');
    const [wrapper = ''] = WRAPPER.exec(text) ?? [];
    // Keep the wrapper's line breaks, so that line numbers stay correct.
    const list = wrapper.replace(/[^\n]/g, '') + text.slice(wrapper.length);
    const { elements, torn, after } = elementsOf(list);
    for (const { text, line } of elements) this.add(text, line);
    if (after !== undefined && wrapper === '')
      throw new HistoryFileError(
        this.collector.path,
        after,
        'the list of events ends here, and more text follows; put all events into one list, or one per line without a list',
      );
    if (torn !== undefined)
      this.collector.warnOfTruncation(
        'the list of events is never closed; its truncated end was left out',
        torn,
      );
    for (const warning of [this.json.warning(), this.leftOut.warning()])
      if (warning !== undefined) this.collector.warn(warning);
    return this.collector.finish();
  }

  private add(text: string, line: number): void {
    const parsed = this.json.parse(text);
    if (parsed === undefined)
      throw new HistoryFileError(
        this.collector.path,
        line,
        `this is not JSON (${jsonSyntaxError(text)}); repair or delete the event`,
      );
    const event = this.leftOut.fill(normalizeFields(parsed));
    if (!isEvent(event)) throw new HistoryFileError(this.collector.path, line, explainInvalidEvent(event));
    this.collector.add(event, line);
  }
}

interface Elements {
  readonly elements: readonly Element[];
  /** If the array is not closed: the line on which its incomplete last element begins. */
  readonly torn?: number;
  /** If text follows the array: the line on which the array ends. */
  readonly after?: number;
}

function elementsOf(text: string): Elements {
  const elements: Element[] = [];
  let depth = 0;
  let line = 1;
  let from = 0;
  let startLine = 1;
  const take = (to: number): void => {
    const element = text.slice(from, to).trim();
    if (element !== '') elements.push({ text: element, line: startLine });
  };
  for (const { 0: token, index } of text.matchAll(TOKEN)) {
    if (token === '\n') {
      line++;
      if (text.slice(from, index).trim() === '') startLine = line;
    } else if (token === '[' || token === '{') {
      if (depth++ === 0) from = index + 1;
    } else if (token === ']' || token === '}') {
      if (--depth > 0) continue;
      take(index);
      return text.slice(index + 1).trim() === '' ? { elements } : { elements, after: line };
    } else if (token === ',' && depth === 1) {
      take(index);
      from = index + 1;
      startLine = line;
    }
  }
  return { elements, torn: startLine };
}
