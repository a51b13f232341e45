import {
  type Document,
  isAlias,
  isMap,
  isScalar,
  isSeq,
  LineCounter,
  type Node,
  type Pair,
  parseAllDocuments,
  type Scalar,
} from 'yaml';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { syntaxProblems, tooDeep } from '../../../core/spec/file/plain-yaml.ts';
import { placeText } from '../../../core/text/place.ts';
import type { FileContext } from './context.ts';
import { InterpolationError, interpolate } from './interpolate.ts';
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
import { PADDING, reindented } from './yaml-indentation.ts';
import { composeNumber, composeTime } from './yaml-scalars.ts';

/** Reads the documents of a compose file, with variables interpolated and the position of each value. Throws a `UsageError` for invalid YAML. */
export function readYamlData(text: string, options: FileContext): DataMap[] {
  const { file } = options;
  const depthError = tooDeep(text);
  if (depthError !== undefined) throw new UsageError(`${file}: ${depthError.message}`);
  const { documents, at } = parseWithRepair(text, file);
  return documents.map((document) => {
    const data = new Converter(document, at, options).convert(document.contents as Node | null);
    if (data === null) return mapOf([]);
    if (!isDataMap(data))
      throw new UsageError(`${file}: not a compose file; it should begin with "services:"`);
    return data;
  });
}

interface ParsedYaml {
  readonly documents: readonly Document[];
  /** Formats an offset as `file:line:column`. */
  at(offset: number): string;
}

/** Parses the text. If it has errors, retries with the indentation that Compose does not require (see `reindented`). */
function parseWithRepair(text: string, file: string): ParsedYaml {
  const errorsOf = ({ documents }: ParsedYaml) => syntaxProblems(documents.flatMap(({ errors }) => errors));
  const strict = parse(text, file, new Set());
  const errors = errorsOf(strict);
  if (errors.length === 0) return strict;
  const repaired = reindented(text);
  const lenient = repaired && parse(repaired.text, file, repaired.lines);
  if (lenient !== undefined && errorsOf(lenient).length === 0) return lenient;
  throw new UsageError(errors.map(({ offset, message }) => `${strict.at(offset)}: ${message}`));
}

function parse(text: string, file: string, paddedLines: ReadonlySet<number>): ParsedYaml {
  const lineCounter = new LineCounter();
  return {
    documents: parseAllDocuments(text, {
      lineCounter,
      prettyErrors: false,
      schema: 'core',
      logLevel: 'silent',
    }),
    at(offset) {
      const { line, col } = lineCounter.linePos(offset);
      return placeText(file, line, paddedLines.has(line) ? col - PADDING : col);
    },
  };
}

/** Converts the nodes of one YAML document to `Data`. */
class Converter {
  private readonly document: Document;
  private readonly at: (offset: number) => string;
  private readonly options: FileContext;
  /** Converted nodes, so that an anchor is converted once however many aliases it has. */
  private readonly cache = new Map<Node, Data>();
  /** The nodes being converted, to detect an alias that refers to itself. */
  private readonly inProgress = new Set<Node>();

  constructor(document: Document, at: (offset: number) => string, options: FileContext) {
    this.document = document;
    this.at = at;
    this.options = options;
  }

  convert(node: Node | null): Data {
    if (node === null) return null;
    const cached = this.cache.get(node);
    if (cached !== undefined) return cached;
    if (this.inProgress.has(node))
      throw new UsageError(`${this.placeOf(node).text}: an alias refers to itself`);
    this.inProgress.add(node);
    const data = this.convertUncached(node);
    this.inProgress.delete(node);
    this.cache.set(node, data);
    return data;
  }

  private convertUncached(node: Node): Data {
    if (isAlias(node)) {
      const anchored = node.resolve(this.document);
      if (anchored === undefined)
        throw new UsageError(
          `${this.placeOf(node).text}: the anchor &${node.source} is not defined before this alias`,
        );
      return this.convert(anchored);
    }
    if (isSeq<Node>(node)) {
      const kept = node.items.filter(({ tag }) => tag !== '!reset');
      return listOf(kept.map((item) => [this.convert(item), this.placeOf(item)]));
    }
    if (isMap<Node, Node | null>(node))
      return mapOf(node.items.flatMap((pair) => this.entries(pair, node.items)));
    return isScalar(node) ? this.scalar(node) : null;
  }

  /** Converts a pair to its entry. For `<<: *base`, returns the base's entries that the map does not define itself. */
  private entries(
    { key, value }: Pair<Node, Node | null>,
    all: readonly Pair<Node, Node | null>[],
  ): MapEntry[] {
    const name = isScalar(key) ? String(key.value) : '';
    if (name !== '<<') {
      const place = this.placeOf(key, value);
      const inherited = place.tag === '!reset' ? this.inheritedAs(name, all) : undefined;
      if (inherited === undefined) return [[name, this.convert(value), place]];
      this.options.findings.warn(
        place,
        `as in Docker Compose, !reset does not remove the ${name} that << merges in; use !override`,
      );
      return [[name, inherited[1], { ...place, tag: '!override' }]];
    }
    const ownKeys = new Set(all.map((pair) => (isScalar(pair.key) ? String(pair.key.value) : '')));
    const merged = this.convert(value);
    const bases = (Array.isArray(merged) ? merged : [merged]).filter((base) => isDataMap(base));
    // With several bases, the first takes precedence.
    return [...bases]
      .reverse()
      .flatMap((base) => entriesOf(base).filter(([inherited]) => !ownKeys.has(inherited)));
  }

  /** Returns the entry with this name that the merge keys among `pairs` provide. */
  private inheritedAs(name: string, pairs: readonly Pair<Node, Node | null>[]): MapEntry | undefined {
    return pairs
      .filter(({ key }) => isScalar(key) && key.value === '<<')
      .flatMap((pair) => this.entries(pair, []))
      .findLast(([inherited]) => inherited === name);
  }

  private scalar(node: Scalar): Data {
    const { value, source, type, tag } = node;
    const isUnquoted = type === 'PLAIN' && tag === undefined;
    const converted = isUnquoted ? (composeNumber(source ?? '') ?? composeTime(source ?? '')) : undefined;
    if (converted !== undefined) return converted;
    if (typeof value === 'string') return this.interpolated(value, node);
    if (typeof value === 'number') {
      // As in YAML 1.1, which Compose still follows here, 0644 is octal.
      if (source !== undefined && /^0[0-7]+$/.test(source)) return Number.parseInt(source, 8);
      return Number.isSafeInteger(value) || !/^[-+]?\d+$/.test(source ?? '') ? value : source!;
    }
    return typeof value === 'boolean' ? value : null;
  }

  private interpolated(text: string, node: Node): string {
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
    const tag = (isAlias(tagged) ? tagged.resolve(this.document) : tagged)?.tag;
    return {
      text: this.at(node.range?.[0] ?? 0),
      folder: this.options.folder,
      lookup: this.options.lookup,
      ...(tag === '!reset' || tag === '!override' ? { tag } : {}),
    };
  }
}
