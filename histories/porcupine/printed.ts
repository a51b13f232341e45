/** Matches a field name and its colon, after optional whitespace. */
const FIELD = /\s*([A-Za-z_]\w*):/y;

/**
 * Parses structs as Go's `%+v` prints them, either in sequence or in brackets:
 * `{ClientId:0 Input:{op:1 key:x value:a} Call:0 Output:{value:} Return:100}`. Strings are unquoted, so each ends at the next
 * field or bracket. Throws an `Error` for invalid input.
 */
export function readPrinted(text: string): unknown[] {
  const reader = new Reader(text.trim());
  const all = reader.all();
  return all.length === 1 && Array.isArray(all[0]) ? all[0] : all;
}

class Reader {
  private at = 0;
  private readonly text: string;

  constructor(text: string) {
    this.text = text;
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
      this.at++;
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
    this.at++;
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

  private close(bracket: string): void {
    if (this.text[this.at] !== bracket)
      throw new Error(`"${bracket}" is missing before "${this.text.slice(this.at, this.at + 20)}"`);
    this.at++;
  }
}

function wordValue(word: string): unknown {
  if (word === '<nil>') return null;
  if (word === 'true' || word === 'false') return word === 'true';
  return /^-?\d{1,15}$/.test(word) ? Number(word) : word;
}
