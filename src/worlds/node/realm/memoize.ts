/** Caches a function's results by its first argument, for the life of the thread. Exceptions are not cached. */
export function memoize<T>(f: (text: string, ...rest: never[]) => T): (text: string, ...rest: never[]) => T {
  const cache = new Map<string, T>();
  return (text, ...rest) => {
    let result = cache.get(text);
    if (result === undefined) cache.set(text, (result = f(text, ...rest)));
    return result;
  };
}
