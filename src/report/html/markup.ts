import { xmlText } from '../formats/xml.ts';

/** Trusted HTML that is inserted without escaping. Only `markup` should create it. */
export class Markup {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/** A value in a template. `false` and `undefined` render as nothing. */
export type Part = Markup | string | number | false | undefined | readonly Part[];

/** A tagged template for HTML. Interpolated values are escaped, unless they are `Markup`. */
export function markup(pieces: TemplateStringsArray, ...parts: readonly Part[]): Markup {
  return new Markup(pieces.map((piece, i) => piece + textOf(parts[i])).join(''));
}

function textOf(part: Part): string {
  if (part === undefined || part === false) return '';
  if (part instanceof Markup) return part.text;
  return typeof part === 'object' ? part.map(textOf).join('') : xmlText(String(part));
}
