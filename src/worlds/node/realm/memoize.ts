/** Caches the results of a function of a text, for the whole thread. Calls that throw are repeated. */
export function memoize<T>(f: (text: string, ...more: never[]) => T): (text: string, ...more: never[]) => T {
  const known = new Map<string, T>();
  return (text, ...more) => {
    let answer = known.get(text);
    if (answer === undefined) known.set(text, (answer = f(text, ...more)));
    return answer;
  };
}
