/**
 * Splits a stream of chunks into JSON lines. A partial object at the end, from a writer that was killed, is dropped. A
 * complete object counts even if its newline is missing.
 */
export class JsonLines {
  /** The incomplete last line, as Latin-1 bytes, since a chunk may end inside a UTF-8 character. */
  private partialLine = '';

  /** Adds a chunk, and returns the lines that it completes. */
  add(chunk: Uint8Array): string[] {
    const lines = `${this.partialLine}${Buffer.from(chunk).toString('latin1')}`.split('\n');
    const last = objectsIn(decodeLatin1AsUtf8(lines.at(-1)!));
    this.partialLine = last === null ? lines.pop()! : '';
    return lines
      .flatMap((line) => objectsIn(decodeLatin1AsUtf8(line)) ?? decodeLatin1AsUtf8(line))
      .filter((line) => line.trim() !== '');
  }

  /** Ends the stream. Returns the unterminated last line, unless it is a partial object. */
  end(): string[] {
    const line = decodeLatin1AsUtf8(this.partialLine).trim();
    this.partialLine = '';
    return line === '' || line.startsWith('{') ? [] : [line];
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

function decodeLatin1AsUtf8(bytes: string): string {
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
