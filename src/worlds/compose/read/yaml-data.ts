import {
  type Document,
  isAlias,
  isMap,
  isScalar,
  isSeq,
  LineCounter,
  type Node,
  type Pair,
  parseDocument,
} from 'yaml';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { syntaxOddities, tooDeep } from '../../../core/spec/file/plain-yaml.ts';
import { placeText } from '../../../core/text/place.ts';
import type { Findings } from './findings.ts';
import { InterpolationError, interpolate, type Lookup } from './interpolate.ts';
import {
  type Data,
  type DataMap,
  entriesOf,
  isMap as isDataMap,
  listOf,
  type MapEntry,
  mapOf,
  type Place,
} from './located.ts';

export interface YamlOptions {
  readonly file: string;
  /** The folder that relative paths in this file begin in. */
  readonly folder: string;
  readonly lookup: Lookup;
  readonly findings: Findings;
}

/** Reads the values of a compose file, its variables filled in, each part with its place. Throws a `UsageError` for what is no YAML. */
export function readYamlData(text: string, options: YamlOptions): DataMap {
  const { file } = options;
  const deep = tooDeep(text);
  if (deep !== undefined) throw new UsageError(`${file}: ${deep.message}`);
  const lines = new LineCounter();
  const document = parseDocument(text, {
    lineCounter: lines,
    prettyErrors: false,
    schema: 'core',
    logLevel: 'silent',
  });
  const at = (offset: number): string => {
    const { line, col } = lines.linePos(offset);
    return placeText(file, line, col);
  };
  const wrong = syntaxOddities(document.errors);
  if (wrong.length > 0) throw new UsageError(wrong.map(({ offset, message }) => `${at(offset)}: ${message}`));
  const data = new Converter(document, at, options).convert(document.contents as Node | null);
  if (data === null) return mapOf([]);
  if (!isDataMap(data)) throw new UsageError(`${file}: not a compose file; it should begin with services:`);
  return data;
}

class Converter {
  private readonly document: Document;
  private readonly at: (offset: number) => string;
  private readonly options: YamlOptions;
  /** The value of an anchor is made once, however many aliases it has. */
  private readonly done = new Map<Node, Data>();
  private readonly open = new Set<Node>();

  constructor(document: Document, at: (offset: number) => string, options: YamlOptions) {
    this.document = document;
    this.at = at;
    this.options = options;
  }

  convert(node: Node | null): Data {
    if (node === null) return null;
    const before = this.done.get(node);
    if (before !== undefined) return before;
    if (this.open.has(node)) throw new UsageError(`${this.placeOf(node).text}: an alias refers to itself`);
    this.open.add(node);
    const data = this.fresh(node);
    this.open.delete(node);
    this.done.set(node, data);
    return data;
  }

  private fresh(node: Node): Data {
    if (isAlias(node)) return this.convert(node.resolve(this.document) as Node);
    if (isSeq<Node>(node)) return listOf(node.items.map((item) => [this.convert(item), this.placeOf(item)]));
    if (isMap<Node, Node | null>(node))
      return mapOf(node.items.flatMap((pair) => this.entries(pair, node.items)));
    return isScalar(node) ? this.scalar(node.value, node.source, node) : null;
  }

  /** An entry; or, of `<<: *base`, those that the map does not have itself. */
  private entries(
    { key, value }: Pair<Node, Node | null>,
    all: readonly Pair<Node, Node | null>[],
  ): MapEntry[] {
    const name = isScalar(key) ? String(key.value) : '';
    if (name !== '<<') return [[name, this.convert(value), this.placeOf(key, value)]];
    const own = new Set(all.map((pair) => (isScalar(pair.key) ? String(pair.key.value) : '')));
    const merged = this.convert(value);
    const bases = (Array.isArray(merged) ? merged : [merged]).filter((base) => isDataMap(base));
    // Of several, the first wins.
    return [...bases]
      .reverse()
      .flatMap((base) => entriesOf(base).filter(([inherited]) => !own.has(inherited)));
  }

  private scalar(value: unknown, source: string | undefined, node: Node): Data {
    if (typeof value === 'string') return this.filledIn(value, node);
    if (typeof value === 'number') {
      // As in YAML 1.1, which compose still heeds here: 0644 is octal.
      if (source !== undefined && /^0[0-7]+$/.test(source)) return Number.parseInt(source, 8);
      return Number.isSafeInteger(value) || !/^[-+]?\d+$/.test(source ?? '') ? value : source!;
    }
    return typeof value === 'boolean' ? value : null;
  }

  private filledIn(text: string, node: Node): string {
    const { lookup, findings } = this.options;
    try {
      return interpolate(text, lookup, (name) => findings.noteUnset(this.placeOf(node).text, name));
    } catch (error) {
      if (!(error instanceof InterpolationError)) throw error;
      findings.refuse(this.placeOf(node), error.message);
      return text;
    }
  }

  private placeOf(node: Node, tagged: Node | null = node): Place {
    const tag = tagged?.tag;
    return {
      text: this.at(node.range?.[0] ?? 0),
      folder: this.options.folder,
      ...(tag === '!reset' || tag === '!override' ? { tag } : {}),
    };
  }
}
