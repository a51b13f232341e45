import { CST, Lexer } from 'yaml';

/** Each repair scans the file again, so their number is limited. */
const MAX_REPAIRS = 500;

/** The spaces that a repair puts before a line. */
export const PADDING = 64;

/** The repaired YAML source, and the numbers of the lines that were indented by `PADDING`. */
export interface Reindented {
  readonly text: string;
  readonly lines: ReadonlySet<number>;
}

/**
 * Indents the continuation lines of `[...]`, `{...}` and quoted strings. YAML 1.2 requires them to be indented more than their key, and Compose does
 * not. Leading spaces on such lines are not part of any value. Returns undefined if indentation does not repair the text.
 */
export function reindented(original: string): Reindented | undefined {
  const lines = new Set<number>();
  let text = original;
  while (lines.size < MAX_REPAIRS) {
    const offset = firstUnderindented(text);
    if (offset === undefined) return { text, lines };
    const line = text.slice(0, offset).split('\n').length;
    if (lines.has(line) || offset >= text.length) return undefined;
    lines.add(line);
    text = `${text.slice(0, offset)}${' '.repeat(PADDING)}${text.slice(offset)}`;
  }
  return undefined;
}

/** The offset of the first line at which the lexer abandons a flow collection or a quoted string. */
function firstUnderindented(text: string): number | undefined {
  let offset = 0;
  let isPlain = false;
  for (const token of new Lexer().lex(text)) {
    if (token === CST.FLOW_END) return text.lastIndexOf('\n', offset - 1) + 1;
    if (token !== CST.DOCUMENT && token !== CST.SCALAR) offset += token.length;
    if (!isPlain && /^["']/.test(token) && !/^("(\\.|[^"\\])*"|'(''|[^'])*')$/s.test(token))
      return offset + (/^(\s*\n)?/.exec(text.slice(offset))?.[0].length ?? 0);
    isPlain = token === CST.SCALAR;
  }
  return undefined;
}
