/**
 * Lines with a JSON object each that arrive in pieces. Who writes them may be killed amid a line, which then counts as never written, or forget to end
 * one, which then counts all the same.
 */
export class JsonLines {
  /** The beginning of the next line. As bytes, since a piece may end within a character. */
  private rest = '';

  /** Takes the next piece, and returns the lines that it completes. */
  add(piece: Uint8Array): string[] {
    const lines = `${this.rest}${Buffer.from(piece).toString('latin1')}`.split('\n');
    const last = objectsIn(textOf(lines.at(-1)!));
    this.rest = last === null ? lines.pop()! : '';
    return lines
      .flatMap((line) => objectsIn(textOf(line)) ?? textOf(line))
      .filter((line) => line.trim() !== '');
  }

  /** Takes the line that nobody will complete any more, unless it is half an object. */
  end(): string[] {
    const line = textOf(this.rest).trim();
    this.rest = '';
    return line === '' || line.startsWith('{') ? [] : [line];
  }
}

/** The objects of which a line consists, one after the other; null: it is something else, or not complete. */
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
