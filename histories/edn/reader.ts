import { ednNumber } from './number.ts';

/** Thrown when the text ends inside a form, which more input may complete. */
export const INCOMPLETE = Symbol('incomplete');

/** A syntax error in EDN text, with its offset. */
export class EdnSyntaxError extends Error {
  override readonly name = 'EdnSyntaxError';
  readonly position: number;

  constructor(position: number, message: string) {
    super(message);
    this.position = position;
  }
}

/** The value read for a `)`, `]` or `}`; never part of the data. */
const CLOSE = Symbol('close');
/** The value read for `#_` and the form that it discards. */
const NOTHING = Symbol('nothing');

/**
 * Parses EDN (Clojure's extensible data notation, github.com/edn-format/edn) into JSON-like data:
 *
 * - Keywords, symbols and characters become strings, and lists and sets become arrays.
 * - Maps become objects. A key that is not a string is converted to JSON text.
 * - Tags are dropped, and their values kept.
 * - Ratios and integers beyond 2^53 become strings, since rounding could make different numbers equal.
 *
 * Methods throw `EdnSyntaxError` for invalid text, and `INCOMPLETE` if the text ends inside a form. A name or number at the
 * very end of the text counts as incomplete.
 */
export class EdnReader {
  position = 0;
  private depth = 0;
  private readonly text: string;
  private readonly names: Map<string, string>;

  /** `names` interns keywords, and is shared by all readers of one file. */
  constructor(text: string, names: Map<string, string>) {
    this.text = text;
    this.names = names;
  }

  /** Skips whitespace, commas and comments. Returns the code of the next character, or -1 at the end of the text. */
  next(): number {
    const { text } = this;
    for (let i = this.position; ; i++) {
      const c = text.charCodeAt(i);
      if (c === SEMICOLON) {
        const end = text.indexOf('\n', i);
        if (end < 0) throw INCOMPLETE;
        i = end;
      } else if (c !== SPACE && c !== COMMA && !(c >= 9 && c <= 13)) {
        this.position = i;
        return Number.isNaN(c) ? -1 : c;
      }
    }
  }

  /** Reads the next value, skipping forms that `#_` discards. */
  value(): unknown {
    for (;;) {
      const form = this.form();
      if (form === NOTHING) continue;
      if (form === CLOSE)
        throw new EdnSyntaxError(this.position - 1, `"${this.text[this.position - 1]}" closes nothing`);
      return form;
    }
  }

  /** Skips the next form if it begins with `#_`, and returns whether it did. */
  discard(): boolean {
    if (this.next() !== HASH) return false;
    const c = this.text.charCodeAt(this.position + 1);
    if (Number.isNaN(c)) throw INCOMPLETE;
    if (c !== UNDERSCORE) return false;
    this.form();
    return true;
  }

  private form(): unknown {
    const c = this.next();
    if (++this.depth > MAX_DEPTH)
      throw new EdnSyntaxError(this.position, `forms are nested more than ${MAX_DEPTH} deep`);
    const form = this.formStartingWith(c);
    this.depth--;
    return form;
  }

  private formStartingWith(c: number): unknown {
    switch (c) {
      case -1:
        throw INCOMPLETE;
      case COLON:
        return this.keyword();
      case QUOTE:
        return this.string();
      case OPEN_MAP:
        return this.map('');
      case OPEN_VECTOR:
        return this.list(CLOSE_VECTOR);
      case OPEN_LIST:
        return this.list(CLOSE_LIST);
      case HASH:
        return this.dispatch();
      case BACKSLASH:
        return this.character();
      case CARET:
        this.position++;
        this.value();
        return this.value();
      case CLOSE_MAP:
      case CLOSE_VECTOR:
      case CLOSE_LIST:
        this.position++;
        return CLOSE;
      default:
        return this.numberOrSymbol(c);
    }
  }

  private keyword(): string {
    const from = this.position + 1;
    const end = this.tokenEnd(from);
    if (end === from) throw new EdnSyntaxError(this.position, 'a keyword without a name');
    this.position = end;
    return this.interned(this.text.slice(from, end));
  }

  private interned(name: string): string {
    const existing = this.names.get(name);
    if (existing !== undefined) return existing;
    this.names.set(name, name);
    return name;
  }

  private list(close: number): unknown[] {
    const from = this.position++;
    const out: unknown[] = [];
    for (;;) {
      const form = this.form();
      if (form === CLOSE) {
        this.expectCloser(close, from);
        return out;
      }
      if (form !== NOTHING) out.push(form);
    }
  }

  private map(namespace: string): Record<string, unknown> {
    const from = this.position++;
    const out: Record<string, unknown> = {};
    let name: string | undefined;
    for (;;) {
      const form = this.form();
      if (form === NOTHING) continue;
      if (form === CLOSE) {
        this.expectCloser(CLOSE_MAP, from);
        if (name !== undefined) throw new EdnSyntaxError(from, `the map's last key, ${name}, has no value`);
        return out;
      }
      if (name === undefined) {
        name = typeof form === 'string' ? namespace + form : JSON.stringify(form);
      } else {
        if (name === '__proto__') Object.defineProperty(out, name, { value: form, ...DATA_PROPERTY });
        else out[name] = form;
        name = undefined;
      }
    }
  }

  private expectCloser(close: number, from: number): void {
    const at = this.position - 1;
    if (this.text.charCodeAt(at) !== close)
      throw new EdnSyntaxError(
        at,
        `"${this.text[at]}" closes what "${this.text[from]}" opened; "${String.fromCharCode(close)}" is missing`,
      );
  }

  /** Reads a form that begins with `#`: a set, a discarded form, a tagged value, a symbolic number or a regular expression. */
  private dispatch(): unknown {
    const at = this.position++;
    const c = this.text.charCodeAt(this.position);
    if (Number.isNaN(c)) throw INCOMPLETE;
    if (c === OPEN_MAP) return this.list(CLOSE_MAP);
    if (c === QUOTE) return this.string();
    if (c === UNDERSCORE) {
      this.position++;
      this.value();
      return NOTHING;
    }
    if (c === HASH) {
      this.position++;
      return this.token().replace(/^-?Inf$/, '$&inity');
    }
    const tag = this.token();
    if (tag === '') throw new EdnSyntaxError(at, 'a "#" without a form after it');
    if (tag.startsWith(':') && this.next() === OPEN_MAP) return this.map(`${tag.replace(/^:+/, '')}/`);
    return this.value();
  }

  private character(): string {
    const from = this.position + 1;
    if (from >= this.text.length) throw INCOMPLETE;
    const end = Math.max(this.tokenEnd(from), from + 1);
    this.position = end;
    const name = this.text.slice(from, end);
    if (/^u[\da-fA-F]{4}$/.test(name)) return String.fromCharCode(Number.parseInt(name.slice(1), 16));
    return CHARACTERS[name] ?? name;
  }

  private string(): string {
    const { text } = this;
    const from = this.position + 1;
    for (let i = from; ; i++) {
      const c = text.charCodeAt(i);
      if (c === QUOTE) {
        this.position = i + 1;
        return text.slice(from, i);
      }
      if (c === BACKSLASH) return this.escapedString(from, i);
      if (Number.isNaN(c)) throw INCOMPLETE;
    }
  }

  private escapedString(from: number, firstEscape: number): string {
    const { text } = this;
    let out = text.slice(from, firstEscape);
    let i = firstEscape;
    for (;;) {
      const plain = i;
      let c = text.charCodeAt(i);
      while (c !== QUOTE && c !== BACKSLASH && !Number.isNaN(c)) c = text.charCodeAt(++i);
      out += text.slice(plain, i);
      if (Number.isNaN(c)) throw INCOMPLETE;
      if (c === QUOTE) break;
      const pattern = /\\(?:u([\da-fA-F]{4})|([0-3]?[0-7]{1,2})|([^u0-7]))/y;
      pattern.lastIndex = i;
      const match = pattern.exec(text);
      if (match === null) {
        if (text.length < i + 6) throw INCOMPLETE;
        throw new EdnSyntaxError(i, 'an invalid escape sequence in a string');
      }
      const [all, hex, octal, letter] = match;
      if (hex !== undefined) out += String.fromCharCode(Number.parseInt(hex, 16));
      else if (octal !== undefined) out += String.fromCharCode(Number.parseInt(octal, 8));
      else out += ESCAPES[letter!] ?? letter;
      i += all.length;
    }
    this.position = i + 1;
    return out;
  }

  private numberOrSymbol(first: number): unknown {
    const { text } = this;
    const from = this.position;
    let i = from;
    const negative = first === MINUS;
    if (negative) i++;
    let n = 0;
    let c = text.charCodeAt(i);
    const digits = i;
    while (c >= ZERO && c <= NINE) {
      n = n * 10 + (c - ZERO);
      c = text.charCodeAt(++i);
    }
    if (i > digits && i - digits <= 15 && isDelimiter(c)) {
      this.position = i;
      return negative && n !== 0 ? -n : n;
    }
    const token = this.token();
    if (token === 'nil') return null;
    if (token === 'true') return true;
    if (token === 'false') return false;
    if (i === digits && !/^[+.]\d/.test(token)) return this.interned(token);
    const value = ednNumber(token);
    if (value === undefined) throw new EdnSyntaxError(from, `"${token}" is not a number`);
    return value;
  }

  private token(): string {
    const from = this.position;
    this.position = this.tokenEnd(from);
    return this.text.slice(from, this.position);
  }

  private tokenEnd(from: number): number {
    const { text } = this;
    let i = from;
    let c = text.charCodeAt(i);
    while (!isDelimiter(c)) {
      if (Number.isNaN(c)) throw INCOMPLETE;
      c = text.charCodeAt(++i);
    }
    return i;
  }
}

/** The descriptor of an ordinary, assigned property. */
const DATA_PROPERTY = { writable: true, enumerable: true, configurable: true } as const;

/** Maximum nesting depth: far deeper than any real history, but shallow enough not to overflow the stack. */
const MAX_DEPTH = 500;

const SPACE = 32;
const QUOTE = 34;
const HASH = 35;
const OPEN_LIST = 40;
const CLOSE_LIST = 41;
const COMMA = 44;
const MINUS = 45;
const ZERO = 48;
const NINE = 57;
const COLON = 58;
const SEMICOLON = 59;
const OPEN_VECTOR = 91;
const BACKSLASH = 92;
const CLOSE_VECTOR = 93;
const CARET = 94;
const UNDERSCORE = 95;
const OPEN_MAP = 123;
const CLOSE_MAP = 125;

const CHARACTERS: Readonly<Record<string, string>> = {
  newline: '\n',
  space: ' ',
  tab: '\t',
  return: '\r',
  formfeed: '\f',
  backspace: '\b',
};

const ESCAPES: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r', f: '\f', b: '\b' };

/** Whether a character ends a number or a name. */
function isDelimiter(c: number): boolean {
  return (
    c === SPACE ||
    c === COMMA ||
    (c >= 9 && c <= 13) ||
    c === CLOSE_MAP ||
    c === CLOSE_VECTOR ||
    c === CLOSE_LIST ||
    c === QUOTE ||
    c === SEMICOLON ||
    c === OPEN_MAP ||
    c === OPEN_VECTOR ||
    c === OPEN_LIST
  );
}
