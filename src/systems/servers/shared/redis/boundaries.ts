import type { RandomStream } from '../../toolkit.ts';
import type { Argument } from './commands.ts';

const [MAX, MIN] = ['9223372036854775807', '-9223372036854775808'];

/** The limits of the integer types, including those in a listpack and an intset. */
const INTEGERS = [
  ...[0, -1, -2, 127, 128, 4_095, 4_096, -4_097, 32_767, 32_768, 2 ** 23],
  ...[2 ** 31 - 1, 2 ** 31, -(2 ** 31) - 1, 2 ** 32, 2 ** 53, '4611686018427387904', MAX, MIN],
];

const DOUBLES = ['inf', '-inf', 'nan', '-0', '1e308', '-1e308', '5e-324', '0.1', '9007199254740993', MAX];

/** Strings that look almost like integers, or that a parser may trip over. Only one is invalid UTF-8, so that dumps can distinguish them. */
const STRINGS = ['', ' ', '007', '-0', '+1', '1.0', '9223372036854775808', '\0', '\r\n', '\xff', '*', '"\\'];

/** The lengths at which a string changes its encoding, or that of its container. */
const LENGTHS = [31, 32, 44, 45, 63, 64, 65, 253, 254, 255, 256, 4_095, 4_096, 8_193];

/** The numbers of elements at which a container changes its encoding by default. */
export const MANY = [99, 100, 101, 127, 128, 129, 512, 513];

const MAX_SEQUENCE = '18446744073709551615';
const STREAM_IDS = [
  '0',
  '0-0',
  '0-1',
  '$',
  '-',
  '+',
  '(1-0',
  `1-${MAX_SEQUENCE}`,
  `${MAX_SEQUENCE}-${MAX_SEQUENCE}`,
];

/** The arguments that must keep their usual values: they name an object, or make the effect depend on time or leave the dumped databases. */
const FIXED =
  /^(timeout|min-idle-time|serialized-value|cursor|db|destination-db|index[12]|group(name)?|consumer(name)?|[pi]id|type|.*pattern|.*duration)$/;

/** Draws a boundary value for an argument of a command. Returns undefined if it has none that is safe. */
export function boundaryOf(
  command: string,
  argument: Argument,
  random: RandomStream,
): string | number | undefined {
  const values = boundariesOf(command, argument, random);
  return values.length === 0 ? undefined : random.pick(values);
}

function boundariesOf(
  command: string,
  { name, type, token }: Argument,
  random: RandomStream,
): readonly (string | number)[] {
  if (FIXED.test(name) || token === 'BLOCK' || command.includes('LEX')) return [];
  if (name.startsWith('unix-time-')) return [0, -1, 1, 2 ** 46, 2 ** 48 - 1, 2 ** 48, MAX, MIN];
  // A relative time must be over at once, or be rejected.
  if (/^((milli)?seconds|ttl)$/.test(name)) return [0, -1, MAX, MIN];
  if (name === 'encoding') return ['u1', 'i1', 'u63', 'u64', 'i0'];
  if (name === 'longitude') return [-180, 180, 180.1];
  if (name === 'latitude') return [-85.05112878, 85.05112878, 90];
  if (command.startsWith('X') && /id$|^(start|end|threshold)$/.test(name)) return STREAM_IDS;
  // The server allocates everything up to an offset, unless that exceeds 512 MB.
  if (/^(SETRANGE|SETBIT|BITFIELD)/.test(command) && name === 'offset')
    return [0, -1, 65_535, 2 ** 32, MAX, MIN];
  // With a negative count, the reply has that many elements.
  if (/RAND/.test(command) && type === 'integer') return [0, -1, -1_000, 2 ** 31, MAX];
  if (type === 'double') return DOUBLES;
  if (type === 'integer' || /^(start|stop|end|min|max|\w+bound)$/.test(name)) return INTEGERS;
  return random.pick([INTEGERS, STRINGS, LENGTHS.map((length) => 'x'.repeat(length))]);
}
