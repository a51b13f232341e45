import { HistoryFileError } from '../history-file-error.ts';

/** Matches a field name and its colon, after optional whitespace. */
const FIELD = /\s*([A-Za-z_]\w*):/y;

/** Far deeper than any real operation, but shallow enough not to overflow the stack. */
const MAX_DEPTH = 500;

/**
 * Parses structs as Go's `%+v` prints them, either in sequence or in brackets:
 * `{ClientId:0 Input:{op:1 key:x value:a} Call:0 Output:{value:} Return:100}`. Strings are unquoted, so each ends at the next
 * field or bracket. Throws a `HistoryFileError` for invalid input.
 */
export function readPrinted(text: string, path: string): unknown[] {
  const reader = new Reader(text.trimEnd(), path);
  const all = reader.all();
  return all.length === 1 && Array.isArray(all[0]) ? all[0] : all;
}

class Reader {
  private at = 0;
  private depth = 0;
  private readonly text: string;
  private readonly path: string;

  constructor(text: string, path: string) {
    this.text = text;
    this.path = path;
  }

  /** Reads values until the end of the text or a closing bracket. */
  all(): unknown[] {
    const values: unknown[] = [];
    for (;;) {
      while (/[\s,]/.test(this.text[this.at] ?? '')) this.at++;
      if (this.at >= this.text.length || this.text[this.at] === ']') return values;
      values.push(this.value(/[\s\]]/g));
    }
  }

  /** Reads the next value. An unquoted string ends at the first match of `end`. */
  private value(end: RegExp): unknown {
    // A pointer is printed as `&` followed by its target.
    if (this.text[this.at] === '&') this.at++;
    if (this.text[this.at] === '{') return this.struct();
    if (this.text[this.at] === '[') {
      this.open();
      const values = this.all();
      this.close(']');
      return values;
    }
    end.lastIndex = this.at;
    const to = end.exec(this.text)?.index ?? this.text.length;
    const word = this.text.slice(this.at, to);
    this.at = to;
    return wordValue(word);
  }

  private struct(): Record<string, unknown> {
    this.open();
    const fields: Record<string, unknown> = {};
    for (;;) {
      FIELD.lastIndex = this.at;
      const name = FIELD.exec(this.text);
      if (name === null) break;
      this.at = FIELD.lastIndex;
      fields[name[1]!] = this.value(/(?<!\s)(?:\s+[A-Za-z_]\w*:|\s*\})|\}/g);
    }
    while (this.text[this.at] === ' ') this.at++;
    this.close('}');
    return fields;
  }

  private open(): void {
    if (++this.depth > MAX_DEPTH) throw this.error(`values are nested more than ${MAX_DEPTH} deep`);
    this.at++;
  }

  private error(problem: string): HistoryFileError {
    return new HistoryFileError(this.path, this.text.slice(0, this.at).split('\n').length, problem);
  }

  private close(bracket: string): void {
    if (this.text[this.at] !== bracket)
      throw this.error(`"${bracket}" is missing before "${this.text.slice(this.at, this.at + 20)}"`);
    this.depth--;
    this.at++;
  }
}

function wordValue(word: string): unknown {
  if (word === '<nil>') return null;
  if (word === 'true' || word === 'false') return word === 'true';
  return /^-?\d{1,15}$/.test(word) ? Number(word) : word;
}
