/** Entry of a table under a name that a user typed; undefined for `constructor` and the like, which every object inherits. */
export function own<T>(table: Readonly<Record<string, T>>, name: string): T | undefined {
  return Object.hasOwn(table, name) ? table[name] : undefined;
}
