import type { RandomStream } from '../toolkit.ts';

type Message = Readonly<Record<string, unknown>>;

const [MAX, MIN] = ['9223372036854775807', '-9223372036854775808'];
const INTEGERS = [0, -1, 1, 2 ** 31, MAX, MIN];
const KEYS = ['', '\0', 'a\0', 'aa', '~', 'k'.repeat(4_096)];

/** A lease with the ID 0 would get a generated ID. */
const LEASES = ['-1', '-2', '4294967296', MAX, MIN];

/** The boundary values of each field. A short TTL would make the contents depend on time. */
const BOUNDARIES: readonly (readonly [field: RegExp, values: readonly unknown[]])[] = [
  [/^(key|range_end)$/, KEYS],
  [/^value$/, ['', '\0', ...[4_095, 4_096, 65_537].map((length) => 'x'.repeat(length))]],
  [/revision$|^(limit|version)$/, INTEGERS],
  [/^(lease|ID)$/, LEASES],
  [/^TTL$/, [9_000_000_000, 9_000_000_001, MAX]],
];

/** The default of `--max-txn-ops`. */
const MAX_OPERATIONS = 128;

/** Replaces some fields of a message by boundary values, and repeats some elements of its lists. */
export function withBoundaries(message: Message, random: RandomStream): Message {
  const widened = (name: string, value: unknown): unknown => {
    if (Array.isArray(value)) return typeof value[0] === 'object' ? repeated(value, random) : value;
    if (typeof value === 'object' && value !== null) return withBoundaries(value as Message, random);
    const values = BOUNDARIES.find(([field]) => field.test(name))?.[1];
    return values !== undefined && random.chance(1 / 3) ? random.pick(values) : value;
  };
  return Object.fromEntries(Object.entries(message).map(([name, value]) => [name, widened(name, value)]));
}

function repeated(list: readonly Message[], random: RandomStream): Message[] {
  const isFlat = list.every((element) => !('request_txn' in element));
  const length =
    isFlat && random.chance(1 / 16) ? MAX_OPERATIONS + random.int(2) : list.length + random.int(2);
  const widened = list.map((element) => withBoundaries(element, random));
  return Array.from({ length }, (_, i) => (i < list.length ? widened : list)[i % list.length]!);
}
