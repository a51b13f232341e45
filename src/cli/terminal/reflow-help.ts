import { wrap } from '../../report/layout.ts';

/** Below this width, two-column help leaves too little room for the descriptions. */
const MIN_TWO_COLUMN_WIDTH = 80;

/** Reflows help for a narrow terminal: a description that does not fit moves below its name, so no word is broken. */
export function reflowHelp(text: string, width: number): string {
  if (width >= MIN_TWO_COLUMN_WIDTH) return text;
  return text
    .split('\n')
    .map((line) => {
      if (line.length <= width) return line;
      const [, indent = '', name = '', description = ''] = /^( *)(.*?)(?: {2,}(\S.*))?$/s.exec(line)!;
      const first = wrap(name, width, indent);
      return description === '' ? first : `${first}\n${wrap(description, width, `${indent}    `)}`;
    })
    .join('\n');
}
