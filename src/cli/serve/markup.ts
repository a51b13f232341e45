import { xmlText } from '../../report/formats/xml.ts';

/** Markup that may stand in a page as it is: only `markup` makes any. */
export class Markup {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/** A value in a template; `false` and `undefined` leave nothing. */
export type Part = Markup | string | number | false | undefined | readonly Part[];

/** A piece of a page. Whatever is put into it is text, which is shown and never obeyed. */
export function markup(pieces: TemplateStringsArray, ...parts: readonly Part[]): Markup {
  return new Markup(pieces.map((piece, i) => piece + textOf(parts[i])).join(''));
}

function textOf(part: Part): string {
  if (part === undefined || part === false) return '';
  if (part instanceof Markup) return part.text;
  return typeof part === 'object' ? part.map(textOf).join('') : xmlText(String(part));
}
