import type { ReadWarning } from './decoder.ts';
import { formatByContent } from './format.ts';

/** Maximum number of lines before the history, such as a title, a comment or a code fence. */
const MAX_TITLE_LINES = 20;

/** The fence of a code block in Markdown. */
const FENCE = /^[ \t]*```.*$/gm;

/**
 * Cleans up a history that was copied by hand. It removes a title or comments above it and Markdown code fences, and converts
 * CR line endings. Removed lines become blank, so line numbers do not change.
 */
export class CopiedText {
  readonly warnings: ReadWarning[] = [];
  private begun = false;
  private isFenced = false;
  private hasCrLineEnds = false;

  /** Cleans the next chunk of the file. `mayHaveTitle` is false if the file is known to begin with the history. */
  take(chunk: string, mayHaveTitle: boolean): string {
    if (!this.begun && chunk.trim() !== '') {
      this.begun = true;
      this.hasCrLineEnds = chunk.includes('\r') && !chunk.includes('\n');
      if (mayHaveTitle) return this.withoutTitle(this.cleaned(chunk));
    }
    return this.cleaned(chunk);
  }

  private cleaned(chunk: string): string {
    const text = this.hasCrLineEnds ? chunk.replaceAll('\r', '\n') : chunk;
    return this.isFenced ? text.replace(FENCE, '') : text;
  }

  private withoutTitle(text: string): string {
    const lines = text.split('\n', MAX_TITLE_LINES + 1);
    let at = 0;
    for (const [linesAbove, line] of lines.entries()) {
      const rest = text.slice(at);
      at += line.length + 1;
      if (line.trim() === '') continue;
      if (formatByContent(rest) === undefined) {
        // Stop here: this line looks like a malformed event, which the decoder should report.
        if (/[{}[\]()]|:(invoke|ok)\b/.test(line)) return text;
        continue;
      }
      if (text.slice(0, text.length - rest.length).trim() === '') return text;
      this.isFenced = lines.slice(0, linesAbove).some((above) => above.trim().startsWith('```'));
      const what = linesAbove === 1 ? 'the first line has' : `the first ${linesAbove} lines have`;
      this.warnings.push({
        message: `${what} no operation, so the history begins at line ${linesAbove + 1}`,
      });
      return '\n'.repeat(linesAbove) + this.cleaned(rest);
    }
    return text;
  }
}
