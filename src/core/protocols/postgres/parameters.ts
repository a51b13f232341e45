import { Fields } from '../sql/bytes.ts';
import { exactInteger, MAX_PARAMETERS, textOrHex, truncated } from '../sql/text.ts';
import { listIn, valueIn } from './messages.ts';

/** PostgreSQL counts time from the year 2000. */
const EPOCH = Date.UTC(2000, 0, 1);

const timestamp = (bytes: Buffer): string =>
  new Date(EPOCH + Number(bytes.readBigInt64BE() / 1000n)).toISOString();
const finite = (value: number): number | string => (Number.isFinite(value) ? value : String(value));

/** The readers of binary values, by the OID of their type. */
const READERS: Readonly<Record<number, (bytes: Buffer) => unknown>> = {
  16: (bytes) => bytes[0] === 1,
  20: (bytes) => exactInteger(bytes.readBigInt64BE()),
  21: (bytes) => bytes.readInt16BE(),
  23: (bytes) => bytes.readInt32BE(),
  26: (bytes) => bytes.readUInt32BE(),
  700: (bytes) => finite(Number(bytes.readFloatBE().toPrecision(7))),
  701: (bytes) => finite(bytes.readDoubleBE()),
  1082: (bytes) => new Date(EPOCH + bytes.readInt32BE() * 86_400_000).toISOString().slice(0, 10),
  1114: (bytes) => timestamp(bytes).slice(0, -1),
  1184: timestamp,
  1700: numeric,
  2950: (bytes) => bytes.toString('hex', 0, 16).replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-'),
  // jsonb begins with a version.
  3802: (bytes) => textOrHex(bytes.subarray(1)),
};

const ARRAYS = new Set([1000, 1005, 1007, 1009, 1015, 1016, 1021, 1022, 1115, 1182, 1185, 1231, 2951, 3807]);

/** Reads the parameters of a Bind message. `types` are the OIDs of their types, as far as they are known. */
export function parametersIn(fields: Fields, types: readonly number[]): unknown[] {
  const formats = listIn(fields, () => fields.bigEndian(2));
  return listIn(fields, () => valueIn(fields))
    .slice(0, MAX_PARAMETERS)
    .map((bytes, i) =>
      formats[formats.length === 1 ? 0 : i] === 1 ? binary(bytes, types[i]) : bytes && textOrHex(bytes),
    );
}

function binary(bytes: Buffer | null, type = 0): unknown {
  if (bytes === null) return null;
  try {
    return ARRAYS.has(type) ? array(new Fields(bytes)) : (READERS[type] ?? textOrHex)(bytes);
  } catch {
    // An infinite time, or a value that the server will reject.
    return textOrHex(bytes);
  }
}

/** Reads the elements of all dimensions as one list. */
function array(fields: Fields): unknown[] {
  const [dimensions, , type] = [fields.bigEndian(4), fields.bigEndian(4), fields.bigEndian(4)];
  fields.bytes(8 * dimensions);
  const elements: unknown[] = [];
  while (fields.remaining > 0 && elements.length < MAX_PARAMETERS)
    elements.push(binary(valueIn(fields), ARRAYS.has(type) ? 0 : type));
  return elements;
}

/** The digits have base 10,000, and `weight` is the exponent of the first digit. */
function numeric(bytes: Buffer): string {
  const [count, weight, sign, scale] = [0, 2, 4, 6].map((at) => bytes.readInt16BE(at)) as [
    number,
    number,
    number,
    number,
  ];
  if (sign < 0) return { 192: 'NaN', 208: 'Infinity' }[bytes[4]!] ?? '-Infinity';
  const digits = (first: number, length: number): string =>
    Array.from({ length: Math.min(length, 60) }, (_, i) => first + i)
      .map((i) => String(i >= 0 && i < count ? bytes.readInt16BE(8 + 2 * i) : 0).padStart(4, '0'))
      .join('');
  const whole = digits(0, weight + 1).replace(/^0+/, '') || '0';
  const fraction = digits(weight + 1, Math.ceil(scale / 4)).slice(0, scale);
  return truncated(`${sign === 0 ? '' : '-'}${whole}${fraction && '.'}${fraction}`);
}
