/** The path and type of every value in JSON data, such as `.verdicts[].checker string`. */
export function shapeOf(data: unknown, path = ''): string[] {
  if (Array.isArray(data)) return data.flatMap((one) => shapeOf(one, `${path}[]`));
  if (typeof data !== 'object' || data === null) return data === null ? [] : [`${path} ${typeof data}`];
  return Object.entries(data).flatMap(([name, value]) => shapeOf(value, `${path}.${name}`));
}
