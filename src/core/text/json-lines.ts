/**
 * Splits a stream of chunks into JSON lines. A partial object at the end, from a writer that was killed, is dropped. A
 * complete object counts even if its newline is missing.
 */
export class JsonLines {
  /** The incomplete last line, as Latin-1 bytes, since a chunk may end inside a UTF-8 character. */
  private rest = '';

  /** Adds a chunk, and returns the lines that it completes. */
  add(chunk: Uint8Array): string[] {
    const lines = `${this.rest}${Buffer.from(chunk).toString('latin1')}`.split('\n');
    const last = objectsIn(textOf(lines.at(-1)!));
    this.rest = last === null ? lines.pop()! : '';
    return lines
      .flatMap((line) => objectsIn(textOf(line)) ?? textOf(line))
      .filter((line) => line.trim() !== '');
  }

  /** Ends the stream. Returns the unterminated last line, unless it is a partial object. */
  end(): string[] {
    const line = textOf(this.rest).trim();
    this.rest = '';
    return line === '' || line.startsWith('{') ? [] : [line];
  }
}

/** Splits a line into consecutive JSON objects. Returns null if it contains anything else, or is incomplete. */
export function objectsIn(line: string): string[] | null {
  if (!line.trimEnd().endsWith('}')) return null;
  if (isJson(line)) return [line];
  const parts: string[] = [];
  let [depth, from] = [0, 0];
  for (const { 0: token, index } of line.matchAll(/"[^"\\]*(?:\\.[^"\\]*)*"|[{}]/g)) {
    if (token === '{') depth++;
    else if (token === '}' && --depth === 0) parts.push(line.slice(from, (from = index + 1)).trim());
  }
  return depth === 0 && from === line.trimEnd().length && parts.every(isJson) ? parts : null;
}

function textOf(bytes: string): string {
  return Buffer.from(bytes, 'latin1').toString();
}

export function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}
