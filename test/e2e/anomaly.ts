/** The kind of an anomaly. Any broken test gives `failed` or `crashed`, so those kinds also need a text of the report. */
export type Anomaly = string | { readonly kind: string; readonly text: string };

/** A verdict's headline, as in `seed 3  ✗ lost; liveness: missing - violated within its model`. */
const HEADLINE = /^(?:(?:seed|finding) .*? {2})?✗ (.+?)(?: - .*)?$/gm;

/** Whether the output of Momus reports a violation with this anomaly. */
export function reports(output: string, anomaly: Anomaly): boolean {
  if (anomaly === 'failed' || anomaly === 'crashed') throw new Error(`the kind "${anomaly}" needs a text`);
  const { kind, text } = typeof anomaly === 'string' ? { kind: anomaly, text: '' } : anomaly;
  const kinds = [...output.matchAll(HEADLINE)].flatMap(([, list]) => list!.split(/, |; |liveness: /));
  return kinds.includes(kind) && output.replace(/\s+/g, ' ').includes(text);
}
