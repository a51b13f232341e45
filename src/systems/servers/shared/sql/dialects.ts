/** The parts of the workload's SQL that differ between databases. */
export interface Dialect {
  /** An expression that concatenates two strings. */
  concat(left: string, right: string): string;
  /** The clause between an INSERT and the assignments that apply if its primary key exists. */
  readonly onDuplicate: string;
  /** The suffix of a SELECT that locks its rows. */
  readonly forUpdate: string;
  /** Matches the code or message of a primary key violation. */
  readonly duplicateKey: RegExp;
}

export const POSTGRES_DIALECT: Dialect = {
  concat: (left, right) => `${left} || ${right}`,
  onDuplicate: 'ON CONFLICT (id) DO UPDATE SET',
  forUpdate: ' FOR UPDATE',
  duplicateKey: /^23505$/,
};

export const MYSQL_DIALECT: Dialect = {
  concat: (left, right) => `CONCAT(${left}, ${right})`,
  onDuplicate: 'ON DUPLICATE KEY UPDATE',
  forUpdate: ' FOR UPDATE',
  duplicateKey: /^ER_DUP_ENTRY$/,
};

/** SQLite locks the whole database, so it has no `FOR UPDATE`. */
export const SQLITE_DIALECT: Dialect = {
  ...POSTGRES_DIALECT,
  forUpdate: '',
  duplicateKey: /^UNIQUE constraint failed/,
};
