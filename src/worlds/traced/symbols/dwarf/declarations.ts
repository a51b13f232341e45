import { type Entry, TAG } from './entry.ts';
import { LineHeader } from './line-header.ts';
import { Scopes } from './scopes.ts';
import type { Reference, Unit } from './unit.ts';

/** Limits the chains of references and of scopes, which may be circular in a damaged file. */
const MAX_DEPTH = 200;

/**
 * The description of a function or a scope, which may be spread over a concrete entry, an abstract entry and a declaration. Its names
 * are read on demand, because most declarations are those of the standard library.
 */
export interface Declaration extends Reference {
  readonly entry: Entry;
  /** The declaration that this entry completes. */
  readonly origin: Declaration | null;
  /** '' if the compiler has omitted it. */
  readonly file: string;
  readonly line: number;
}

/** The names of a function. */
export interface Names {
  /** Unqualified, and without type arguments. '' if it is anonymous. */
  readonly name: string;
  /** The names of the enclosing scopes, joined by `::`. */
  readonly scope: string;
  readonly isArtificial: boolean;
  /** Returns the mangled name, or ''. Most are long and never needed. */
  symbol(): string;
}

interface UnitTables {
  readonly declarations: Map<number, Declaration>;
  readonly names: Map<number, Names>;
  scopes?: Scopes;
  header?: LineHeader | null;
}

/** Resolves entries to their declarations, also across units. */
export class Declarations {
  private readonly units = new Map<Unit, UnitTables>();

  of({ unit, at }: Reference, depth = 0): Declaration {
    if (depth > MAX_DEPTH) throw new RangeError('DWARF entries refer to each other in a cycle');
    const { declarations } = this.tablesOf(unit);
    let declaration = declarations.get(at);
    if (declaration !== undefined) return declaration;
    const entry = unit.entryAt(at);
    const reference = unit.reference(entry.abstractOrigin ?? entry.specification);
    const origin = reference && this.of(reference, depth + 1);
    const file = (entry.declFile && this.lineHeaderOf(unit)?.path(entry.declFile.raw)) ?? origin?.file ?? '';
    declaration = { unit, at, entry, origin, file, line: entry.declLine?.raw ?? origin?.line ?? 0 };
    declarations.set(at, declaration);
    return declaration;
  }

  namesOf({ unit, at, entry, origin }: Declaration, depth = 0): Names {
    if (depth > MAX_DEPTH) throw new RangeError('DWARF scopes contain each other');
    return this.tablesOf(unit).names.getOrInsertComputed(at, () => {
      const base = origin && this.namesOf(origin, depth + 1);
      const { linkageName } = entry;
      return {
        name: base?.name || withoutTypeArguments(unit.string(entry.name)),
        scope: base?.scope ?? this.scopeOf(unit, at, depth),
        isArtificial: entry.artificial !== undefined || base?.isArtificial === true,
        symbol: linkageName === undefined && base ? base.symbol : () => unit.string(linkageName),
      };
    });
  }

  /** Returns null if the unit has no line table. */
  lineHeaderOf(unit: Unit): LineHeader | null {
    const { stmtList } = unit.root;
    return (this.tablesOf(unit).header ??=
      stmtList === undefined ? null : new LineHeader(unit, stmtList.raw));
  }

  /** Frees the tables of a unit. */
  forget(unit: Unit): void {
    this.units.delete(unit);
  }

  private tablesOf(unit: Unit): UnitTables {
    return this.units.getOrInsertComputed(unit, () => ({ declarations: new Map(), names: new Map() }));
  }

  private scopeOf(unit: Unit, at: number, depth: number): string {
    const parent = (this.tablesOf(unit).scopes ??= new Scopes(unit)).parentOf(at);
    if (parent === null) return '';
    const { scope, name } = this.namesOf(this.of({ unit, at: parent.at }), depth + 1);
    const own = name || (parent.tag === TAG.namespace ? '' : '{unnamed}');
    return scope && own ? `${scope}::${own}` : scope || own;
  }
}

function withoutTypeArguments(name: string): string {
  const operator = name.startsWith('operator<') ? /^operator(<=>|<<?=?(?![\w:]))/.exec(name) : null;
  if (operator !== null) return operator[0];
  const bracket = name.indexOf('<');
  // The copy lets the garbage collector free the arguments, which may take kilobytes.
  return bracket < 0 ? name : Buffer.from(name.slice(0, bracket).trimEnd()).toString();
}
