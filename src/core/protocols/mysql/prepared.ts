import type { Fields } from '../sql/bytes.ts';
import { type Query, UNKNOWN } from '../sql/query.ts';
import { MAX_PARAMETERS, textOrHex } from '../sql/text.ts';
import { tokensOf } from '../sql/tokens.ts';
import { lengthIn } from './packets.ts';
import { type Binding, bulkParametersIn, parametersIn } from './parameters.ts';
import { queryOf } from './statements.ts';

/** With this ID, a client of MariaDB executes the last statement before it knows the statement's ID. */
const LAST = 0xffff_ffff;

/** A flag of COM_STMT_EXECUTE. */
const HAS_PARAMETER_COUNT = 8;

const UNKNOWN_QUERY: Query = { text: 'EXECUTE', pattern: 'EXECUTE', statements: [UNKNOWN] };

/** The prepared statements of a connection. The methods get the fields that follow the command's byte. */
export class PreparedStatements {
  private readonly byId = new Map<number, Binding & { readonly query: Query }>();

  /** Returns the function that receives the server's response. */
  prepare(sql: string): (id: number, parameters: number) => void {
    const count = tokensOf(sql, 'mysql').filter(({ kind }) => kind === 'parameter').length;
    const statement = { query: queryOf(sql), count, types: [], longData: new Map() };
    this.byId.set(LAST, statement);
    return (id, parameters) => {
      statement.count = parameters;
      this.byId.set(id, statement);
    };
  }

  execute(fields: Fields, isBulk: boolean, hasAttributes: boolean): [Query, unknown[]] {
    const statement = this.byId.get(fields.littleEndian(4));
    if (statement === undefined) return [UNKNOWN_QUERY, []];
    let values: unknown[];
    if (isBulk) values = bulkParametersIn(fields, statement);
    else {
      const flags = fields.bytes(5)[0]!;
      const hasCount =
        hasAttributes && fields.remaining > 0 && (statement.count > 0 || flags & HAS_PARAMETER_COUNT);
      values = parametersIn(fields, statement, hasCount ? lengthIn(fields) : statement.count, hasAttributes);
    }
    statement.longData.clear();
    return [statement.query, values.slice(0, Math.min(statement.count, MAX_PARAMETERS))];
  }

  addLongData(fields: Fields): void {
    const longData = this.byId.get(fields.littleEndian(4))?.longData;
    const index = fields.littleEndian(2);
    if (!longData?.has(index)) longData?.set(index, textOrHex(fields.bytes()));
  }

  reset(fields: Fields): void {
    this.byId.get(fields.littleEndian(4))?.longData.clear();
  }

  close(fields: Fields): void {
    this.byId.delete(fields.littleEndian(4));
  }
}
