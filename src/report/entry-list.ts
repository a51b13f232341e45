import { wrap } from './layout.ts';
import type { Style } from './style.ts';

/** A named entry of a list. */
export interface Entry {
  readonly name: string;
  readonly about: string;
  readonly details: readonly string[];
  /** The heading that it is listed under. Entries of one group must be adjacent. */
  readonly group?: string;
}

/** Formats entries: each name with its description beside it and its details below. */
export function entryList(entries: readonly Entry[], { paint, width }: Style): string {
  const column = Math.max(...entries.map(({ name }) => name.length)) + 2;
  const indent = ' '.repeat(column);
  return entries
    .map(({ name, about, details, group }, i) => {
      const beside = wrap(about, width, indent).slice(column);
      const startsGroup = group !== undefined && group !== entries[i - 1]?.group;
      const lines = startsGroup ? [`${i === 0 ? '' : '\n'}${paint.underline(group)}`] : [];
      lines.push(`${paint.bold(name)}${' '.repeat(column - name.length)}${beside}`);
      for (const detail of details) lines.push(paint.dim(hanging(detail, width, indent)));
      return lines.join('\n');
    })
    .join('\n');
}

/** Wraps text with a hanging indent. */
function hanging(text: string, width: number, indent: string): string {
  const [first, ...rest] = wrap(text, width - 2, indent).split('\n');
  return [first, ...rest.map((line) => `  ${line}`)].join('\n');
}
