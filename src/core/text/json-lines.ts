import { Utf8Decoder } from '../../../histories/text/utf8.ts';
import { LineSplitter, MAX_LINE } from './line-reader.ts';

/**
 * Splits a stream of chunks into JSON lines. A partial object at the end, from a writer that was killed, is dropped. A
 * complete object counts even if its newline is missing.
 */
export class JsonLines {
  private readonly decoder = new Utf8Decoder();
  private readonly splitter = new LineSplitter();
  private nesting = new Nesting();

  /** Adds a chunk, and returns the lines that it completes. A line beyond `MAX_LINE` is returned as `LineSplitter` cuts it. */
  add(chunk: Uint8Array): string[] {
    const text = this.decoder.write(chunk);
    const lines = this.splitter
      .add(text)
      .flatMap((line) => (line.length > MAX_LINE ? line : (objectsIn(line) ?? line)));
    const { unfinished } = this.splitter;
    const isNewLine = unfinished.length <= text.length;
    if (isNewLine) this.nesting = new Nesting();
    const last = this.nesting.closes(isNewLine ? unfinished : text) ? objectsIn(unfinished) : null;
    if (last !== null) this.splitter.end();
    return [...lines, ...(last ?? [])].filter((line) => line.length > MAX_LINE || line.trim() !== '');
  }

  /** Ends the stream. Returns the unterminated last line, unless it is a partial object. */
  end(): string[] {
    const line = (this.splitter.end() + this.decoder.end()).trim();
    return line === '' || line.startsWith('{') ? [] : [line];
  }
}

/** Tracks the braces of an unfinished line, because parsing the line after each write would take quadratic time. */
class Nesting {
  private depth = 0;
  private state: 'code' | 'string' | 'escape' = 'code';
  private hasClosed = false;

  /** Whether this piece is the first to end with an outermost brace. A line that is invalid at that point stays invalid. */
  closes(piece: string): boolean {
    if (this.hasClosed) return false;
    for (const character of piece) {
      if (this.state === 'escape') this.state = 'string';
      else if (character === '"') this.state = this.state === 'code' ? 'string' : 'code';
      else if (this.state === 'string') this.state = character === '\\' ? 'escape' : 'string';
      else if (character === '{') this.depth++;
      else if (character === '}') this.depth--;
    }
    this.hasClosed = this.depth === 0 && piece.trimEnd().endsWith('}');
    return this.hasClosed;
  }
}

/** Splits a line into consecutive JSON objects. Returns null if it contains anything else, or is incomplete. */
export function objectsIn(line: string): string[] | null {
  if (!line.trimEnd().endsWith('}')) return null;
  if (isJson(line)) return [line];
  const parts: string[] = [];
  let [depth, from] = [0, 0];
  for (const { 0: token, index } of line.matchAll(/"[^"\\]*(?:\\.[^"\\]*)*"?|[{}]/g)) {
    if (token === '{') depth++;
    else if (token === '}' && --depth === 0) parts.push(line.slice(from, (from = index + 1)).trim());
  }
  return depth === 0 && from === line.trimEnd().length && parts.every(isJson) ? parts : null;
}

export function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}
