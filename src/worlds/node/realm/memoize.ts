/** Caches a function's results by its first argument, for the life of the thread. Exceptions are not cached. */
export function memoize<T>(f: (text: string, ...more: never[]) => T): (text: string, ...more: never[]) => T {
  const cache = new Map<string, T>();
  return (text, ...more) => {
    let result = cache.get(text);
    if (result === undefined) cache.set(text, (result = f(text, ...more)));
    return result;
  };
}
