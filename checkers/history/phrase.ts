/**
 * A reference to an operation in a message, by an event index in the whole history. Reports render it as a
 * link.
 */
export interface Mention {
  readonly event: number;
  /** The process, such as `process 3's`, or `process 3` before a verb. Absent, like `node` and `time`, if the operation is referred to only by name. */
  readonly by?: string;
  /** The call, such as `write("x", 7)`, `wrote x = 7`, or a transaction's name such as `T14`. */
  readonly text: string;
  readonly node?: string;
  /** The interval, such as `1.2 s to 1.3 s`. */
  readonly time?: string;
}

/** A part of a phrase: plain text, or an operation. */
export type Part = string | Mention;

/** A message that keeps its references to operations as separate parts, so that reports need not parse it. */
export class Phrase {
  readonly parts: readonly Part[];

  constructor(parts: readonly Part[]) {
    this.parts = parts;
  }

  toString(): string {
    return this.parts.map(partText).join('');
  }
}

export type Words = Phrase | string;

export function partText(part: Part): string {
  if (typeof part === 'string') return part;
  const { by, text, node, time } = part;
  const who = by === undefined ? '' : `${by} `;
  return `${who}${text}${node === undefined ? '' : ` at ${node}`}${time === undefined ? '' : ` (${time})`}`;
}

/**
 * Template tag that builds a `Phrase`, preserving the parts of interpolated phrases. Line breaks become
 * spaces.
 */
export function phrase(
  strings: TemplateStringsArray,
  ...values: readonly (Words | number | undefined)[]
): Phrase {
  return joined(
    strings.flatMap((text, i) => [text.replace(/(?<!\s)\s*\n\s*/g, ' '), ...values.slice(i, i + 1)]),
  );
}

/** Concatenates phrases with a separator. */
export function joined(items: readonly (Words | number | undefined)[], separator = ''): Phrase {
  const parts: Part[] = [];
  for (const [i, item] of items.entries())
    for (const part of [
      i === 0 ? '' : separator,
      ...(item instanceof Phrase ? item.parts : [String(item)]),
    ]) {
      const last = parts.at(-1);
      if (typeof part === 'string' && typeof last === 'string') parts[parts.length - 1] = last + part;
      else if (part !== '') parts.push(part);
    }
  return new Phrase(parts);
}

/** Joins phrases: `a`, `a and b`, `a, b and c`. */
export function listed(items: readonly Words[]): Phrase {
  return joined(items.length < 2 ? items : [joined(items.slice(0, -1), ', '), items.at(-1)!], ' and ');
}

/**
 * Converts a phrase to an anomaly's `message` and `parts`. Capitalizes operations that start a sentence, and
 * gives the time of an operation only once. Omits `parts` for plain text.
 */
export function sentences(words: Words): { readonly message: string; readonly parts?: readonly Part[] } {
  if (typeof words === 'string') return { message: words };
  const parts = withoutRepeatedTimes(words.parts).map((part, i): Part => {
    if (typeof part === 'string' || part.by === undefined) return part;
    const before = words.parts[i - 1];
    const isFirst = before === undefined || (typeof before === 'string' && before.endsWith('. '));
    return isFirst ? { ...part, by: capitalize(part.by) } : part;
  });
  const message = String(new Phrase(parts));
  return parts.every((part) => typeof part === 'string') ? { message } : { message, parts };
}

/** Drops the time from later mentions of an operation, unless it is needed to tell two operations apart. */
function withoutRepeatedTimes(parts: readonly Part[]): Part[] {
  const nameOf = ({ by, text, node }: Mention): string => `${by?.toLowerCase()} ${text} ${node}`;
  const times = new Map<string, Set<string>>();
  for (const part of parts)
    if (typeof part !== 'string' && part.time !== undefined)
      times.set(nameOf(part), (times.get(nameOf(part)) ?? new Set<string>()).add(part.time));
  const mentioned = new Set<string>();
  return parts.map((part) => {
    if (typeof part === 'string' || times.get(nameOf(part))?.size !== 1) return part;
    const { time: _, ...untimed } = part;
    const isRepeated = mentioned.has(nameOf(part));
    mentioned.add(nameOf(part));
    return isRepeated ? untimed : part;
  });
}

function capitalize(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}
