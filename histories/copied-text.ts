import type { ReadWarning } from './decoder.ts';
import { formatByContent } from './format.ts';

/** Lines that may stand before a history: a title, a comment, the fence of a code block. */
const MAX_BEFORE = 20;

/** The fence of a code block in Markdown. */
const FENCE = /^[ \t]*```.*$/gm;

/**
 * The text of a history without what people and editors put around it: a title or comments above it, the fences of a code block, the line
 * ends of old Macs. Blank lines stand for what is left out, so that lines keep their numbers.
 */
export class CopiedText {
  readonly warnings: ReadWarning[] = [];
  private begun = false;
  private isFenced = false;
  private hasOldLineEnds = false;

  /** Takes the next piece of the file. `mayHaveTitle`: whether its beginning is not known to be that of a history. */
  take(piece: string, mayHaveTitle: boolean): string {
    if (!this.begun && piece.trim() !== '') {
      this.begun = true;
      this.hasOldLineEnds = piece.includes('\r') && !piece.includes('\n');
      if (mayHaveTitle) return this.withoutTitle(this.cleaned(piece));
    }
    return this.cleaned(piece);
  }

  private cleaned(piece: string): string {
    const text = this.hasOldLineEnds ? piece.replaceAll('\r', '\n') : piece;
    return this.isFenced ? text.replace(FENCE, '') : text;
  }

  private withoutTitle(text: string): string {
    const lines = text.split('\n', MAX_BEFORE + 1);
    let at = 0;
    for (const [before, line] of lines.entries()) {
      const rest = text.slice(at);
      at += line.length + 1;
      if (line.trim() === '') continue;
      if (formatByContent(rest) === undefined) {
        // A damaged event is for the decoder to name.
        if (/[{}[\]()]|:(invoke|ok)\b/.test(line)) return text;
        continue;
      }
      if (text.slice(0, text.length - rest.length).trim() === '') return text;
      this.isFenced = lines.slice(0, before).some((above) => above.trim().startsWith('```'));
      const what = before === 1 ? 'the first line is' : `the first ${before} lines are`;
      this.warnings.push({ message: `${what} not part of a history, and left out` });
      return '\n'.repeat(before) + this.cleaned(rest);
    }
    return text;
  }
}
