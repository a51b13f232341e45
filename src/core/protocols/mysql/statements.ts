import { ANYTHING } from '../call.ts';
import { ending, NO_ACCESS, queryReader, SETUP, UNKNOWN } from '../sql/query.ts';
import { type Token, tokensOf } from '../sql/tokens.ts';
import { type MysqlStatement, nameOf, tablesIn, wordOf } from './tables-in.ts';

const COMMIT: MysqlStatement = { ...NO_ACCESS, control: 'commit' };

/** Describes and classifies SQL. */
export const queryOf = queryReader('mysql', (sql): MysqlStatement[] => {
  const statements: Token[][] = [[]];
  for (const token of tokensOf(sql, 'mysql'))
    if (wordOf(token) === ';') statements.push([]);
    else statements.at(-1)!.push(token);
  return statements.filter(({ length }) => length > 0).flatMap(statementsOf);
});

function statementsOf(tokens: readonly Token[]): MysqlStatement[] {
  const words = tokens.map(wordOf);
  const isChained = words.includes('chain') && words[words.indexOf('chain') - 1] !== 'no';
  switch (words[0]) {
    case '(':
    case 'select':
    case 'with':
    case 'table':
    case 'values':
    case 'do':
    case 'insert':
    case 'replace':
    case 'update':
    case 'delete': {
      const statement = tablesIn(tokens);
      const isEmpty = statement.reads.length + statement.writes.length + statement.locks.length === 0;
      // Drivers read system variables when they connect.
      return [isEmpty && words[1] === '@' && words[2] === '@' ? SETUP : statement];
    }
    case 'begin':
    case 'start':
      return words[1] === 'not' ? [UNKNOWN] : ending('commit', true);
    case 'commit':
      return ending('commit', isChained);
    case 'rollback':
      return words.includes('to') ? [NO_ACCESS] : ending('rollback', isChained);
    case 'use':
      return [{ ...SETUP, databases: [nameOf(tokens[1]) ?? ''] }];
    case 'set':
      return settingOf(tokens, words);
    case 'prepare':
    case 'deallocate':
      return [SETUP];
    case 'show':
      return [words.includes('variables') || words.includes('warnings') ? SETUP : NO_ACCESS];
    case 'savepoint':
    case 'release':
    case 'describe':
    case 'desc':
    case 'explain':
      return [NO_ACCESS];
    case 'lock': {
      const tables = tokens.filter(
        (_, i) => words[i + 1] !== '.' && (i === 2 || words[i - 1] === ',' || words[i - 1] === '.'),
      );
      return [COMMIT, { ...NO_ACCESS, locks: tables.map((token) => nameOf(token) ?? ANYTHING) }];
    }
    case 'unlock':
      return [NO_ACCESS];
    case 'truncate':
      return [{ ...NO_ACCESS, writes: [nameOf(tokens.at(-1)) ?? ANYTHING] }, COMMIT];
    case 'create':
    case 'alter':
    case 'drop':
    case 'rename':
      return words[1] === 'temporary' ? [UNKNOWN] : [UNKNOWN, COMMIT];
    default:
      return [UNKNOWN];
  }
}

function settingOf(tokens: readonly Token[], words: readonly string[]): MysqlStatement[] {
  // MariaDB's `SET STATEMENT variable = value FOR statement`.
  if (words[1] === 'statement')
    return words[words.indexOf('for') + 1] === 'set' || !words.includes('for')
      ? [UNKNOWN]
      : statementsOf(tokens.slice(words.indexOf('for') + 1));
  if (words[1] === 'transaction') return [NO_ACCESS];
  const at = words.indexOf('autocommit');
  if (at > 0 && /^(1|on|true)$/i.test(tokens[at + 2]?.text ?? '')) return [{ ...SETUP, control: 'commit' }];
  const statement = tablesIn(tokens);
  return [statement.reads.length + statement.locks.length > 0 ? statement : SETUP];
}
