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

/** A problem in a YAML settings file, with its offset. */
export interface YamlProblem {
  readonly offset: number;
  readonly message: string;
}

/** Maximum nesting depth. The parser is recursive, and a stack overflow would end the process. */
const MAX_DEPTH = 500;
/** Maximum number of values that aliases may expand to, as a guard against "billion laughs" documents. */
const MAX_ALIAS_VALUES = 100_000;
/** The explicit tags that are allowed: the types that a setting can have. */
const PLAIN_TAGS = new Set(
  ['str', 'int', 'float', 'bool', 'null', 'seq', 'map'].map((name) => `tag:yaml.org,2002:${name}`),
);

const MESSAGES: Readonly<Partial<Record<YAMLError['code'], string>>> = {
  MULTIPLE_DOCS: 'a second YAML document begins here; a file may contain only one',
  TAB_AS_INDENT: 'tabs are not allowed; indent with spaces',
  BLOCK_AS_IMPLICIT_KEY:
    'two settings on one line; start a new line, or quote a string that contains a colon',
};

/** Converts the parser's errors, replacing its jargon with plain messages. */
export function syntaxProblems(errors: readonly YAMLError[]): YamlProblem[] {
  return errors.map(({ code, message, pos }) => ({ offset: pos[0], message: MESSAGES[code] ?? message }));
}

/** Returns the position at which the text is nested too deeply for the parser, if any. */
export function tooDeep(text: string): YamlProblem | undefined {
  const indented = new RegExp(`^(?:[ \\t]|[-?][ \\t]){${MAX_DEPTH}}`, 'm').exec(text);
  const offset = indented?.index ?? (manyBrackets(text) ? deepBracket(text) : undefined);
  return offset === undefined ? undefined : { offset, message: `nested more than ${MAX_DEPTH} levels deep` };
}

function manyBrackets(text: string): boolean {
  let open = 0;
  for (let i = 0; i < text.length && open <= MAX_DEPTH; i++) {
    const code = text.charCodeAt(i);
    if (code === 0x5b || code === 0x7b) open++;
  }
  return open > MAX_DEPTH;
}

/** Returns the offset of the first bracket beyond the maximum depth. Brackets in scalars do not count. */
function deepBracket(text: string): number | undefined {
  let depth = 0;
  let offset = 0;
  let isInScalar = false;
  for (const token of new Lexer().lex(text)) {
    if (!isInScalar && (token === '[' || token === '{') && ++depth > MAX_DEPTH) return offset;
    if (!isInScalar && (token === ']' || token === '}')) depth--;
    isInScalar = token === SCALAR;
    if (!CONTROL_TOKENS.has(token)) offset += token.length;
  }
  return undefined;
}

/** The lexer's control tokens, which take no space in the text: start of a scalar, start of a document, end of a flow collection. */
const SCALAR = '\u001f';
const CONTROL_TOKENS = new Set([SCALAR, '\u0002', '\u0018']);

/** Finds misleading or dangerous constructs: custom tags, recursive or huge aliases, duplicate or merge keys, and rounded integers. */
export function suspiciousConstructs(document: Document): YamlProblem[] {
  const found: YamlProblem[] = [];
  const add = (node: unknown, message: string) =>
    found.push({ offset: (isNode(node) ? node.range?.[0] : undefined) ?? 0, message });
  /** The number of values that each anchor expands to, or `open` while its node is being traversed. */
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
    else if (size === 'open') add(alias, `*${alias.source} refers to itself`);
    else {
      if (repeated <= MAX_ALIAS_VALUES && repeated + size > MAX_ALIAS_VALUES)
        add(
          alias,
          `aliases expand to more than ${MAX_ALIAS_VALUES} values here; write the values out instead`,
        );
      repeated += size;
      return size;
    }
    return 1;
  };
  const sizeWithin = (node: Node): number => {
    if (isSeq(node)) return node.items.reduce<number>((sum, item) => sum + sizeOf(item), 0);
    if (isScalar(node)) {
      if (isRounded(node.value, node.source))
        add(node, `${node.source} has too many digits for a number; put it in quotes`);
      return 0;
    }
    return isMap(node) ? mapSize(node.items) : 0;
  };
  const mapSize = (pairs: readonly Pair[]): number => {
    const names = new Set<string>();
    let size = 0;
    for (const { key, value } of pairs) {
      if (!isScalar(key)) add(key, 'the name of a setting must be a plain string');
      else {
        const name = String(key.value);
        if (name === '<<') add(key, 'merge keys (<<) are not supported; write the settings out');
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

/** Whether an integer lost precision when it was parsed. */
function isRounded(value: unknown, source: string | undefined): boolean {
  if (typeof value !== 'number' || Number.isSafeInteger(value) || source === undefined) return false;
  return /^[-+]?\d+$/.test(source) && String(value) !== source.replace(/^\+/, '');
}
