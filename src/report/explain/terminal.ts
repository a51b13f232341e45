import { table, widthOf, wrap } from '../layout.ts';
import type { Style } from '../style.ts';
import type { Block, Explanation, Section } from './explanation.ts';

/** The maximum width of the term column in a definition list. */
const MAX_TERM_WIDTH = 30;

/** Formats an explanation for the terminal. `momus` is the command with which the user invokes the program. */
export function explanationText(explanation: Explanation, style: Style, momus: string): string {
  const { name, kind, about, sections } = explanation;
  const head = `${style.paint.bold(name)} ${style.paint.dim(`(${kind})`)}\n${wrap(about, style.width)}`;
  return [head, ...sections.map((section) => sectionText(section, style, momus))].join('\n\n');
}

function sectionText({ heading, blocks }: Section, style: Style, momus: string): string {
  const text = blocks
    .map((block) => blockText(block, style, momus))
    .join('text' in blocks[0]! ? '\n\n' : '\n');
  return heading === undefined ? text : `${style.paint.bold(heading)}\n${text}`;
}

function blockText(block: Block, style: Style, momus: string): string {
  if ('text' in block) return wrap(block.text, style.width, '  ');
  if ('items' in block) return block.items.map((item) => wrap(item, style.width, '  ')).join('\n');
  if ('terms' in block) return termList(block.terms, style);
  const rows = block.commands.map(([command, does]) => [
    command.replace(/^momus/, momus),
    style.paint.dim(does),
  ]);
  const sideBySide = table(rows, '  ');
  const fits = sideBySide.split('\n').every((line) => widthOf(line) <= style.width);
  const stacked = ([command, does]: readonly string[]) => `${wrap(does!, style.width, '  ')}\n    ${command}`;
  return fits ? sideBySide : rows.map(stacked).join('\n');
}

/** A definition list: each term beside its meaning, or above it if the term is too long. */
function termList(terms: readonly (readonly [string, string])[], { paint, width }: Style): string {
  const column = Math.min(MAX_TERM_WIDTH, Math.max(...terms.map(([term]) => term.length))) + 4;
  const indent = ' '.repeat(column);
  return terms
    .map(([term, meaning]) => {
      const body = wrap(meaning, width, indent);
      const isTermAbove = term.length + 4 > column;
      const padding = ' '.repeat(Math.max(0, column - 2 - term.length));
      return isTermAbove
        ? `  ${paint.cyan(term)}\n${body}`
        : `  ${paint.cyan(term)}${padding}${body.slice(column)}`;
    })
    .join('\n');
}
