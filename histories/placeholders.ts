/** Matches the text that replaces a secret in a redacted history, such as `<secret:API_TOKEN>` or `<credential:1>`. */
export const PLACEHOLDER = /<(?:secret:[^\s<>"]+|credential(?::\d+)?)>/;

/** Whether `redacted` is `original` with more placeholders. Each placeholder matches any text. */
export function isRedactionOf(redacted: string, original: string): boolean {
  const [first = '', ...others] = redacted.split(PLACEHOLDER);
  if (others.length < original.split(PLACEHOLDER).length) return false;
  const last = others.pop()!;
  let position = first.length;
  for (const part of others) {
    const found = original.indexOf(part, position);
    if (found < 0) return false;
    position = found + part.length;
  }
  return original.startsWith(first) && original.slice(position).endsWith(last);
}
