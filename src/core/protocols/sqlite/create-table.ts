/** A column whose value is stored. */
export interface Column {
  readonly name: string;
  /** The value in rows that are older than the column. */
  readonly fallback: unknown;
}

/** The parts of a `CREATE TABLE` statement that are needed to decode its rows. */
export interface TableDefinition {
  /** In the order of the values in a record. */
  readonly columns: readonly Column[];
  /** The `INTEGER PRIMARY KEY` column. */
  readonly rowidColumn: string | undefined;
  /** The foreign keys of one column. `parentColumn` is undefined for the parent's primary key. */
  readonly references: readonly Reference[];
}

interface Reference {
  readonly column: string;
  readonly parent: string;
  readonly parentColumn: string | undefined;
}

/** A word, a literal or a symbol, or a list in parentheses, split at its commas. */
type Token = string | Token[][];

const TOKEN =
  /\s+|--.*|\/\*[\s\S]*?(?:\*\/|$)|("(?:[^"]|"")*"|'(?:[^']|'')*'|`(?:[^`]|``)*`|\[[^\]]*\]|[-+]?\d*\.?\d[\w$]*|[\w$\u0080-\uffff]+|.)/g;

const TABLE_CONSTRAINT = /^(constraint|primary|unique|check|foreign)$/i;
const COLUMN_CONSTRAINT =
  /^(constraint|primary|not|null|unique|check|default|collate|references|generated|as)$/i;

/** Parses a statement from `sqlite_schema`. */
export function parseCreateTable(sql: string): TableDefinition {
  const statement = tokenize(sql);
  const body = statement.findIndex((token) => typeof token !== 'string');
  const items = listOf(statement[body]);
  const definitions = items.filter(([first]) => !TABLE_CONSTRAINT.test(String(first)));
  const named = (name: string) =>
    definitions.find(([first]) => nameOf(first).toLowerCase() === name.toLowerCase());
  /** The columns of a constraint: the column that it belongs to, or the list after its keywords. */
  const columnsOf = (item: Token[], keyword: string) =>
    definitions.includes(item)
      ? [item]
      : listOf(item[indexOf(item, keyword) + 2]).flatMap(([first]) => [named(nameOf(first)) ?? []]);
  const primary = items.find((item) => indexOf(item, 'primary') >= 0);
  const key = primary === undefined ? [] : columnsOf(primary, 'primary');
  const hasRowid = indexOf(statement.slice(body), 'without') < 0;
  // For compatibility with an old bug, a column that is itself declared as a descending key is not the rowid.
  const isRowid = hasRowid && key.length === 1 && isInteger(key[0]!) && indexOf(key[0]!, 'desc') < 1;
  const stored = definitions.filter((item) => indexOf(item, 'as') < 0 || indexOf(item, 'stored') > 0);
  return {
    columns: [...new Set(hasRowid ? stored : [...key, ...stored])].map((item) => ({
      name: nameOf(item[0]),
      fallback: defaultOf(item),
    })),
    rowidColumn: isRowid ? nameOf(key[0]![0]) : undefined,
    references: items.flatMap((item) => {
      const at = indexOf(item, 'references');
      const columns = at < 0 ? [] : columnsOf(item, 'foreign');
      if (columns.length !== 1) return [];
      const parentColumn = listOf(item[at + 2])[0]?.[0];
      return {
        column: nameOf(columns[0]![0]),
        parent: nameOf(item[at + 1]),
        parentColumn: parentColumn && nameOf(parentColumn),
      };
    }),
  };
}

function tokenize(sql: string): Token[] {
  const statement: Token[][] = [[]];
  const open = [statement];
  for (const [, token] of sql.matchAll(TOKEN)) {
    const list = open.at(-1)!;
    if (token === '(') {
      open.push([[]]);
      list.at(-1)!.push(open.at(-1)!);
    } else if (token === ')' && open.length > 1) open.pop();
    else if (token === ',') list.push([]);
    else if (token !== undefined) list.at(-1)!.push(token);
  }
  return statement.flat();
}

function listOf(token: Token | undefined): Token[][] {
  return Array.isArray(token) ? token : [];
}

function indexOf(tokens: readonly Token[], keyword: string): number {
  return tokens.findIndex((token) => typeof token === 'string' && token.toLowerCase() === keyword);
}

/** Removes the quotes of a name or a string. */
function nameOf(token: Token | undefined): string {
  if (typeof token !== 'string') return '';
  const [quote = ''] = token;
  if (quote === '[') return token.slice(1, -1);
  return /["'`]/.test(quote) ? token.slice(1, -1).replaceAll(quote + quote, quote) : token;
}

function isInteger([, type, next]: readonly Token[]): boolean {
  return (
    /^integer$/i.test(nameOf(type)) &&
    (next === undefined || (typeof next === 'string' && COLUMN_CONSTRAINT.test(next)))
  );
}

function defaultOf(definition: readonly Token[]): unknown {
  const at = definition.findIndex(
    (token, i) => /^default$/i.test(String(token)) && !/^set$/i.test(String(definition[i - 1])),
  );
  const value = at < 0 ? undefined : definition[at + 1];
  const literal = typeof value === 'string' ? value : value?.[0]?.[0];
  if (typeof literal !== 'string' || /^null$/i.test(literal)) return null;
  if (/^(true|false)$/i.test(literal)) return Number(/^true$/i.test(literal));
  return Number.isFinite(Number(literal)) ? Number(literal) : nameOf(literal);
}
