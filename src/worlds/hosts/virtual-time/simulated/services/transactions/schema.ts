import { nameAt, unquoted } from './words.ts';

/** Words of SQL by which a function may touch tables. */
const TOUCHES = /\b(select|insert|update|delete|merge|perform|execute|call|truncate)\b/;

/** The schema of a database as far as it decides which tables a statement touches, learned from the statements that define it. */
export class Schema {
  /** Columns that are unique by themselves, by their tables. */
  private readonly keys = new Map<string, Set<string>>();
  /** Functions and views, which may touch any table. */
  private readonly hiding = new Set<string>();
  /** Tables whose changes call such functions. */
  private readonly triggering = new Set<string>();
  private hasCascades = false;

  /** Learns from a statement that defines something. */
  learn(words: readonly string[]): void {
    if (words[0] !== 'create' && words[0] !== 'alter') return;
    const kind = words.findIndex((word) => /^(table|index|view|function|procedure|trigger|rule)$/.test(word));
    const defined = nameAt(words, after(words, kind + 1, ['if', 'not', 'exists', 'only']));
    if (kind < 0 || defined === undefined) return;
    const on = nameAt(words, words.indexOf('on', kind) + 1)?.name ?? '';
    const isHiding = words.some(
      (word) => this.hiding.has(unquoted(word)) || (word.startsWith('$') && TOUCHES.test(word)),
    );
    switch (words[kind]) {
      case 'table':
        this.learnTable(defined.name, words);
        break;
      case 'index':
        if (words[1] === 'unique' && !words.includes('where'))
          this.learnKey(on, words, words.indexOf('(', kind));
        break;
      case 'view':
        this.hiding.add(defined.name);
        break;
      case 'trigger':
      case 'rule':
        if (isHiding || words[kind] === 'rule') this.triggering.add(on);
        break;
      // A function whose body is a text, or stands there by itself.
      default:
        if (isHiding || !words.some((word) => word.startsWith('$'))) this.hiding.add(defined.name);
    }
  }

  /** Says whether there is at most one row with a value in this column. */
  isKey(table: string, column: string): boolean {
    return this.keys.get(table)?.has(column) === true;
  }

  hides(name: string): boolean {
    return this.hiding.has(name);
  }

  /** Says whether a change of the table may change others. */
  spreads(table: string, isDeletion: boolean): boolean {
    return this.triggering.has(table) || (isDeletion && this.hasCascades);
  }

  private learnTable(table: string, words: readonly string[]): void {
    for (const [i, word] of words.entries()) {
      if (word === 'cascade' || (word === 'set' && words[i - 1] === 'delete')) this.hasCascades = true;
      const end = word === 'unique' ? i + 1 : word === 'primary' ? i + 2 : 0;
      if (end === 0) continue;
      if (words[end] === '(') this.learnKey(table, words, end);
      else this.addKey(table, nameAt(words, beginOfColumn(words, i))?.name);
    }
  }

  /** `open`: the bracket around the columns. */
  private learnKey(table: string, words: readonly string[], open: number): void {
    const column = nameAt(words, open + 1);
    if (column !== undefined && words[column.end] === ')') this.addKey(table, column.name);
  }

  private addKey(table: string, column = ''): void {
    this.keys.set(table, (this.keys.get(table) ?? new Set()).add(column));
  }
}

/** Finds the first word that is none of these. */
function after(words: readonly string[], at: number, skipped: readonly string[]): number {
  let i = at;
  while (skipped.includes(words[i] ?? '')) i++;
  return i;
}

/** Finds the beginning of the definition of a column to which the word at `at` belongs. */
function beginOfColumn(words: readonly string[], at: number): number {
  let depth = 0;
  for (let i = at; i > 0; i--) {
    if (words[i] === ')') depth++;
    else if (words[i] === '(' && depth > 0) depth--;
    else if (depth === 0 && ['(', ',', 'column'].includes(words[i]!)) return i + 1;
  }
  return at;
}
