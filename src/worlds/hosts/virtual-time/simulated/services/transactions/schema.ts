import { nameAt, unquoted } from './words.ts';

/** The SQL keywords with which a function can access tables. */
const TABLE_ACCESS = /\b(select|insert|update|delete|merge|perform|execute|call|truncate)\b/;

/** The parts of a database's schema that determine which tables a statement touches, learned from DDL statements. */
export class Schema {
  /** The single-column unique keys of each table. */
  private readonly keys = new Map<string, Set<string>>();
  /** Functions and views that may touch any table. */
  private readonly opaqueObjects = new Set<string>();
  /** Tables that have rules, or triggers that call a function in `opaqueObjects`. */
  private readonly triggeringTables = new Set<string>();
  private hasCascades = false;

  /** Updates the schema from a CREATE or ALTER statement. */
  learn(words: readonly string[]): void {
    if (words[0] !== 'create' && words[0] !== 'alter') return;
    const kind = words.findIndex((word) => /^(table|index|view|function|procedure|trigger|rule)$/.test(word));
    const defined = nameAt(words, skipWords(words, kind + 1, ['if', 'not', 'exists', 'only']));
    if (kind < 0 || defined === undefined) return;
    const table = nameAt(words, words.indexOf('on', kind) + 1)?.name ?? '';
    const isOpaque = words.some(
      (word) => this.opaqueObjects.has(unquoted(word)) || (word.startsWith('$') && TABLE_ACCESS.test(word)),
    );
    switch (words[kind]) {
      case 'table':
        this.learnTable(defined.name, words);
        break;
      case 'index':
        if (words[1] === 'unique' && !words.includes('where'))
          this.learnKey(table, words, words.indexOf('(', kind));
        break;
      case 'view':
        this.opaqueObjects.add(defined.name);
        break;
      case 'trigger':
      case 'rule':
        if (isOpaque || words[kind] === 'rule') this.triggeringTables.add(table);
        break;
      // A function or procedure. Unless its body is dollar-quoted, it cannot be inspected and may touch any table.
      default:
        if (isOpaque || !words.some((word) => word.startsWith('$'))) this.opaqueObjects.add(defined.name);
    }
  }

  /** Whether a column is a unique key of the table. */
  isKey(table: string, column: string): boolean {
    return this.keys.get(table)?.has(column) === true;
  }

  /** Whether the named function or view may touch any table. */
  hides(name: string): boolean {
    return this.opaqueObjects.has(name);
  }

  /** Whether changing the table may change other tables, through triggers or cascades. */
  spreads(table: string, isDeletion: boolean): boolean {
    return this.triggeringTables.has(table) || (isDeletion && this.hasCascades);
  }

  private learnTable(table: string, words: readonly string[]): void {
    for (const [i, word] of words.entries()) {
      if (word === 'cascade' || (word === 'set' && words[i - 1] === 'delete')) this.hasCascades = true;
      const end = word === 'unique' ? i + 1 : word === 'primary' ? i + 2 : 0;
      if (end === 0) continue;
      if (words[end] === '(') this.learnKey(table, words, end);
      else this.addKey(table, nameAt(words, columnStart(words, i))?.name);
    }
  }

  /** `open` is the index of the parenthesis that opens the column list. */
  private learnKey(table: string, words: readonly string[], open: number): void {
    const column = nameAt(words, open + 1);
    if (column !== undefined && words[column.end] === ')') this.addKey(table, column.name);
  }

  private addKey(table: string, column = ''): void {
    this.keys.set(table, (this.keys.get(table) ?? new Set()).add(column));
  }
}

/** Returns the index of the first word from `at` on that is not in `skipped`. */
function skipWords(words: readonly string[], at: number, skipped: readonly string[]): number {
  let i = at;
  while (skipped.includes(words[i] ?? '')) i++;
  return i;
}

/** Returns the index at which the column definition that contains the word at `at` starts. */
function columnStart(words: readonly string[], at: number): number {
  let depth = 0;
  for (let i = at; i > 0; i--) {
    if (words[i] === ')') depth++;
    else if (words[i] === '(' && depth > 0) depth--;
    else if (depth === 0 && ['(', ',', 'column'].includes(words[i]!)) return i + 1;
  }
  return at;
}
