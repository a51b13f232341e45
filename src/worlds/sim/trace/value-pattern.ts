import { isAmbiguous, MIN_DISTINCTIVE_LENGTH } from '../../../core/world/data-trail.ts';

/** Matches the text before a number that is protocol metadata rather than data, such as `"term":` or `HTTP/`. */
const METADATA_PREFIX =
  /((term|index|commit|seq|sequence|\bid|_id|[a-z]Id|length|ballot|round|time|stamp|clock|version|revision|slot|view|epoch|counter|client|process|timeout|port)\\?"?\s*[:=]\s*\\?"?|\r\n[*$]|^[*$]|\d[.:-]|HTTP\/)$/i;

/** This many bytes on each side of a match show whether it lies in compressed or encrypted data. */
const SAMPLE_BYTES = 32;

/** Recognizes a value in payloads, which are given as Latin-1 text. It knows JSON, URL, hex and base64 encoding. */
export class ValuePattern {
  /** Whether a match may well be a coincidence. */
  readonly isAmbiguous: boolean;
  private readonly plain: readonly string[];
  private readonly encoded: readonly string[];

  constructor(value: string) {
    const bytes = Buffer.from(value);
    const latin1 = (text: string) => Buffer.from(text).toString('latin1');
    this.isAmbiguous = isAmbiguous(value);
    const escaped = [JSON.stringify(value).slice(1, -1), encodeURIComponent(bytes.toString())];
    this.plain = [...new Set([value, ...escaped].map(latin1))];
    const base64 = bytes.toString('base64');
    this.encoded =
      bytes.length < MIN_DISTINCTIVE_LENGTH
        ? [`"${base64}"`]
        : [bytes.toString('hex'), ...base64Parts(bytes)];
  }

  /**
   * The range of the first occurrence, which must follow `prefix`, or undefined if there is none. With `isBinary`, the value may be adjacent to
   * letters, as in a record without separators.
   */
  find(text: string, isBinary = false, prefix = ''): readonly [from: number, to: number] | undefined {
    for (const form of this.plain)
      for (let at = text.indexOf(prefix + form); at >= 0; at = text.indexOf(prefix + form, at + 1)) {
        const [from, to] = [at + prefix.length, at + prefix.length + form.length];
        if (this.isWholeToken(text, from, to, isBinary)) return [from, to];
      }
    for (const form of this.encoded) {
      const at = text.indexOf(form);
      if (at >= 0) return [at, at + form.length];
    }
    return undefined;
  }

  private isWholeToken(text: string, from: number, to: number, isBinary: boolean): boolean {
    const isDigit = (at: number) => /\d/.test(text[at] ?? '');
    // A number must match completely: `order-1` does not occur in `order-17`.
    if ((isDigit(from) && isDigit(from - 1)) || (isDigit(to - 1) && isDigit(to))) return false;
    if (!this.isAmbiguous) return true;
    if (looksRandom(text.slice(Math.max(0, from - SAMPLE_BYTES), to + SAMPLE_BYTES))) return false;
    if (
      METADATA_PREFIX.test(text.slice(Math.max(0, from - 24), from)) ||
      /^[.:]\d/.test(text.slice(to, to + 2))
    )
      return false;
    return isBinary || !/[a-z]/i.test((text[from - 1] ?? '') + (text[to] ?? ''));
  }
}

/** Whether bytes look compressed or encrypted: few of them repeat, and many have the high bit. Any short value occurs in such data. */
function looksRandom(bytes: string): boolean {
  const high = bytes.replace(/[^\x80-\xff]/g, '').length;
  return bytes.length > SAMPLE_BYTES && high > bytes.length / 5 && new Set(bytes).size > 0.6 * bytes.length;
}

/** The substring that encodes `bytes` within a longer base64 text, for each of the three alignments. */
function base64Parts(bytes: Buffer): string[] {
  return [0, 1, 2].map((offset) =>
    Buffer.concat([Buffer.alloc(offset), bytes])
      .toString('base64')
      .slice(Math.ceil((4 * offset) / 3), Math.floor((4 * (offset + bytes.length)) / 3)),
  );
}
