/** Maps rows to an `Int32Array`. `Int32Array.from` uses an iterator and is ten times slower. */
export function int32Column<T>(rows: ArrayLike<T>, valueFor: (row: T, at: number) => number): Int32Array {
  const column = new Int32Array(rows.length);
  for (let i = 0; i < rows.length; i++) column[i] = valueFor(rows[i]!, i);
  return column;
}

/** Maps rows to a `Uint8Array`. */
export function uint8Column<T>(rows: ArrayLike<T>, valueFor: (row: T, at: number) => number): Uint8Array {
  const column = new Uint8Array(rows.length);
  for (let i = 0; i < rows.length; i++) column[i] = valueFor(rows[i]!, i);
  return column;
}
