import { ANYTHING } from '../call.ts';
import { ADVISORY_LOCK, type Statement } from '../sql/query.ts';
import type { Token } from '../sql/tokens.ts';
import { CLAUSES, isBuiltIn, LOCK_FUNCTIONS, MODIFIERS } from './words.ts';

export interface MysqlStatement extends Statement {
  /** The databases that the statement selects, or with which it qualifies tables. */
  readonly databases?: readonly string[];
}

/** One level of parentheses. */
interface Level {
  /** Set if FROM introduces tables here, unlike in `EXTRACT(DAY FROM x)`. */
  isQuery: boolean;
  /** Set in a list of tables, where a comma introduces another table. */
  isInList: boolean;
  /** Set where the tables are those that the statement changes. */
  isTarget: boolean;
}

/** Returns a keyword or a symbol in lower case, and an empty string for other tokens. */
export function wordOf(token: Token | undefined): string {
  return token?.kind === 'word' || token?.kind === 'symbol' ? token.text.toLowerCase() : '';
}

/** Returns the identifier that a token stands for. Double quotes enclose identifiers in the mode ANSI_QUOTES. */
export function nameOf(token: Token | undefined): string | undefined {
  if (token?.kind === 'word') return token.text;
  return token !== undefined && /^[`"]/.test(token.text)
    ? token.text.slice(1, -1).replaceAll('``', '`')
    : undefined;
}

/** Finds the tables of a query or a data change. An UPDATE or DELETE with a join counts as writing all joined tables. */
export function tablesIn(tokens: readonly Token[]): MysqlStatement {
  const [reads, writes, locks, databases] = [
    new Set<string>(),
    new Set<string>(),
    new Set<string>(),
    new Set<string>(),
  ];
  const words = tokens.map(wordOf);
  const levels: Level[] = [{ isQuery: false, isInList: false, isTarget: false }];
  const queries = new Set<string>();
  let [verb, expectsTable] = ['', false];
  for (let i = 0; i < tokens.length; i++) {
    const level = levels.at(-1)!;
    const [word, name] = [words[i - 1] === '.' ? '' : words[i]!, nameOf(tokens[i])];
    if (word === '(')
      levels.push({ isQuery: false, isInList: expectsTable, isTarget: expectsTable && level.isTarget });
    else if (word === ')') {
      if (levels.length > 1) levels.pop();
      expectsTable = false;
    } else if (word === 'select' || word === 'with') {
      if (levels.length === 1 && word === 'select') verb ||= word;
      Object.assign(level, { isQuery: true, isInList: false, isTarget: false });
      expectsTable = false;
    } else if (verb === '' && levels.length === 1 && /^(insert|replace|update|delete)$/.test(word)) {
      verb = word;
      expectsTable = true;
      Object.assign(level, {
        isQuery: true,
        isInList: word === 'update' || word === 'delete',
        isTarget: true,
      });
    } else if (expectsTable && MODIFIERS.has(word)) continue;
    else if (expectsTable && name !== undefined) {
      const isQualified = words[i + 1] === '.' && nameOf(tokens[i + 2]) !== undefined;
      if (isQualified) databases.add(name);
      const table = isQualified ? nameOf(tokens[(i += 2)])! : name;
      expectsTable = false;
      if (!isQualified && (queries.has(table) || word === 'dual' || word === 'json_table')) continue;
      // In `DELETE a FROM t a`, the first list may contain aliases.
      if (verb === 'delete' && level.isTarget && words[i + 1] === 'from') continue;
      if (level.isTarget) writes.add(table);
      if (!level.isTarget || verb !== 'insert') reads.add(table);
    } else if (words[i - 1] === 'for' && /^(join|order|group)$/.test(word)) continue;
    else if (introducesTable(word, level, words[i + 1])) expectsTable = level.isInList = true;
    else if (CLAUSES.has(word)) level.isInList = false;
    else if (name !== undefined && !level.isInList && isQueryName(words, i)) queries.add(name);
    else if (name !== undefined && words[i + 1] === '(' && words[i - 1] !== 'as') {
      if (LOCK_FUNCTIONS.has(word)) locks.add(ADVISORY_LOCK);
      else if (!isBuiltIn(word)) for (const set of [reads, writes]) set.add(ANYTHING);
    }
  }
  const has = (first: string, second: string): boolean =>
    words.some((word, i) => word === first && words[i + 1] === second);
  if (has('for', 'update') || has('for', 'share') || has('share', 'mode'))
    for (const table of reads) locks.add(table);
  if (has('duplicate', 'key') || has('insert', 'ignore')) for (const table of writes) reads.add(table);
  if (verb !== '' && verb !== 'select' && writes.size === 0) writes.add(ANYTHING);
  return { reads: [...reads], writes: [...writes], locks: [...locks], databases: [...databases] };
}

function introducesTable(word: string, { isQuery, isInList }: Level, next: string | undefined): boolean {
  if (word === 'from') return isQuery;
  if (word === 'join' || word === 'table') return true;
  return isInList && (word === ',' || word === 'straight_join' || (word === 'using' && next !== '('));
}

/** Whether the token at `index` names a common table expression. */
function isQueryName(words: readonly string[], index: number): boolean {
  const previous = words[index - 1];
  if (previous === 'with') return !/^(recursive|rollup|query)$/.test(words[index]!);
  return (
    previous === 'recursive' || (previous === ',' && words[index + 1] === 'as' && words[index + 2] === '(')
  );
}
