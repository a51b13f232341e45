import { TAG } from './entry.ts';
import { LineHeader } from './line-header.ts';
import { Scopes } from './scopes.ts';
import type { Reference, Unit } from './unit.ts';

/** Limits the chains of references and of scopes, which may be circular in a damaged file. */
const MAX_DEPTH = 200;

/** The description of a function or a scope, which may be spread over a concrete entry, an abstract entry and a declaration. */
export interface Declaration {
  /** Unqualified, and without type arguments. '' if it is anonymous. */
  readonly name: string;
  /** The names of the enclosing scopes, joined by `::`. */
  readonly scope: string;
  /** '' if the compiler has omitted it. */
  readonly file: string;
  readonly line: number;
  readonly isArtificial: boolean;
  /** Returns the mangled name, or ''. Most are long and never needed. */
  symbol(): string;
}

interface UnitTables {
  readonly declarations: Map<number, Declaration>;
  scopes?: Scopes;
  header?: LineHeader | null;
}

/** Resolves entries to their declarations, also across units. */
export class Declarations {
  private readonly units = new WeakMap<Unit, UnitTables>();

  of({ unit, at }: Reference, depth = 0): Declaration {
    if (depth > MAX_DEPTH) throw new RangeError('DWARF entries refer to each other in a cycle');
    const { declarations } = this.tablesOf(unit);
    let declaration = declarations.get(at);
    if (declaration === undefined) declarations.set(at, (declaration = this.read(unit, at, depth)));
    return declaration;
  }

  /** Returns null if the unit has no line table. */
  lineHeaderOf(unit: Unit): LineHeader | null {
    const { stmtList } = unit.root;
    return (this.tablesOf(unit).header ??=
      stmtList === undefined ? null : new LineHeader(unit, stmtList.raw));
  }

  /** Frees the declarations of a unit that other units may keep alive. */
  forget(unit: Unit): void {
    this.units.get(unit)?.declarations.clear();
  }

  private tablesOf(unit: Unit): UnitTables {
    return this.units.getOrInsertComputed(unit, () => ({ declarations: new Map() }));
  }

  private read(unit: Unit, at: number, depth: number): Declaration {
    const entry = unit.entryAt(at);
    const reference = unit.reference(entry.abstractOrigin ?? entry.specification);
    const origin = reference && this.of(reference, depth + 1);
    const { linkageName, declFile, declLine } = entry;
    return {
      name: origin?.name || withoutTypeArguments(unit.string(entry.name)),
      scope: origin?.scope ?? this.scopeOf(unit, at, depth),
      file: (declFile && this.lineHeaderOf(unit)?.path(declFile.raw)) ?? origin?.file ?? '',
      line: declLine?.raw ?? origin?.line ?? 0,
      isArtificial: entry.artificial !== undefined || origin?.isArtificial === true,
      symbol: linkageName === undefined && origin ? origin.symbol : () => unit.string(linkageName),
    };
  }

  private scopeOf(unit: Unit, at: number, depth: number): string {
    const parent = (this.tablesOf(unit).scopes ??= new Scopes(unit)).parentOf(at);
    if (parent === null) return '';
    const { scope, name } = this.of({ unit, at: parent.at }, depth + 1);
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
