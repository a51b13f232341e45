import {
  type Document,
  isAlias,
  isMap,
  isNode,
  isScalar,
  isSeq,
  Lexer,
  type Node,
  type Pair,
  type YAMLError,
} from 'yaml';
import { inQuotes } from '../../text/in-quotes.ts';

/** Valid YAML that makes no sense in a file of settings, with its place. */
export interface Oddity {
  readonly offset: number;
  readonly message: string;
}

/** Deepest nesting that is read: the parser calls itself for each level, and a full stack would end the whole process. */
const DEEPEST = 500;
/** Values that aliases may stand for: many for a file, few for a machine. */
const MAX_REPEATED = 100_000;
/** Types that a setting can have; to name them does no harm. */
const PLAIN_TAGS = new Set(
  ['str', 'int', 'float', 'bool', 'null', 'seq', 'map'].map((name) => `tag:yaml.org,2002:${name}`),
);

const SAID: Readonly<Partial<Record<YAMLError['code'], string>>> = {
  MULTIPLE_DOCS: 'a second document begins here; a file holds one',
  TAB_AS_INDENT: 'a tab; indent with spaces',
  BLOCK_AS_IMPLICIT_KEY:
    'a second setting in one line; begin a new line, or put a text with a colon in quotes',
};

/** Errors of the parser, in words that don't take knowledge of its terms. */
export function syntaxOddities(errors: readonly YAMLError[]): Oddity[] {
  return errors.map(({ code, message, pos }) => ({ offset: pos[0], message: SAID[code] ?? message }));
}

/** Place at which text is nested more deeply than the parser can read; undefined where it is not. */
export function tooDeep(text: string): Oddity | undefined {
  const indented = new RegExp(`^(?:[ \\t]|[-?][ \\t]){${DEEPEST}}`, 'm').exec(text);
  const offset = indented?.index ?? (manyBrackets(text) ? deepBracket(text) : undefined);
  return offset === undefined ? undefined : { offset, message: `nested more than ${DEEPEST} deep` };
}

function manyBrackets(text: string): boolean {
  let open = 0;
  for (let i = 0; i < text.length && open <= DEEPEST; i++) {
    const code = text.charCodeAt(i);
    if (code === 0x5b || code === 0x7b) open++;
  }
  return open > DEEPEST;
}

/** Brackets count where they are not part of a text. */
function deepBracket(text: string): number | undefined {
  let depth = 0;
  let offset = 0;
  let isText = false;
  for (const token of new Lexer().lex(text)) {
    if (!isText && (token === '[' || token === '{') && ++depth > DEEPEST) return offset;
    if (!isText && (token === ']' || token === '}')) depth--;
    isText = token === SCALAR;
    if (!MARKS.has(token)) offset += token.length;
  }
  return undefined;
}

/** Tokens that stand for nothing in the text: what follows is a scalar, a document, the end of a flow collection. */
const SCALAR = '\u001f';
const MARKS = new Set([SCALAR, '\u0002', '\u0018']);

/** Tags, aliases and keys with which a document says something else than it seems to, or more than a machine can hold. */
export function oddities(document: Document): Oddity[] {
  const found: Oddity[] = [];
  const add = (node: unknown, message: string) =>
    found.push({ offset: (isNode(node) ? node.range?.[0] : undefined) ?? 0, message });
  /** How many values each anchor stands for; `open` while it is not at its end. */
  const anchors = new Map<string, number | 'open'>();
  let repeated = 0;

  const sizeOf = (node: unknown): number => {
    if (isAlias(node)) return aliasSize(node);
    if (!isNode(node)) return 1;
    const { anchor } = node as { readonly anchor?: string };
    if (anchor !== undefined) anchors.set(anchor, 'open');
    if (node.tag !== undefined && node.tag !== '!' && !PLAIN_TAGS.has(node.tag))
      add(
        node,
        `the type ${inQuotes(node.tag.replace('tag:yaml.org,2002:', '!!'))} is not supported; write a plain value`,
      );
    const size = 1 + sizeWithin(node);
    if (anchor !== undefined) anchors.set(anchor, size);
    return size;
  };
  const aliasSize = (alias: Node & { readonly source: string }): number => {
    const size = anchors.get(alias.source);
    if (size === undefined) add(alias, `undefined anchor &${alias.source}`);
    else if (size === 'open') add(alias, `*${alias.source} stands within itself`);
    else {
      if (repeated <= MAX_REPEATED && repeated + size > MAX_REPEATED)
        add(alias, `aliases stand for more than ${MAX_REPEATED} values here; write out what you mean`);
      repeated += size;
      return size;
    }
    return 1;
  };
  const sizeWithin = (node: Node): number => {
    if (isSeq(node)) return node.items.reduce<number>((sum, item) => sum + sizeOf(item), 0);
    if (isScalar(node)) {
      if (isRounded(node.value, node.source))
        add(node, `${node.source} has more digits than a number holds; put it in quotes`);
      return 0;
    }
    return isMap(node) ? mapSize(node.items) : 0;
  };
  const mapSize = (pairs: readonly Pair[]): number => {
    const names = new Set<string>();
    let size = 0;
    for (const { key, value } of pairs) {
      if (!isScalar(key)) add(key, 'the name of a setting must be a plain text');
      else {
        const name = String(key.value);
        if (name === '<<') add(key, 'settings can not be merged (<<); write them out');
        else if (names.has(name)) add(key, `${inQuotes(name)} is a duplicate key; delete one of the two`);
        names.add(name);
      }
      size += sizeOf(key) + sizeOf(value);
    }
    return size;
  };
  sizeOf(document.contents);
  return found;
}

/** Whether a whole number was written that differs from the one that was read. */
function isRounded(value: unknown, source: string | undefined): boolean {
  if (typeof value !== 'number' || Number.isSafeInteger(value) || source === undefined) return false;
  return /^[-+]?\d+$/.test(source) && String(value) !== source.replace(/^\+/, '');
}
