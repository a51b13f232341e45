import type { Fields } from '../sql/bytes.ts';
import { exactInteger, textOrHex } from '../sql/text.ts';
import { lengthIn, valueIn } from './packets.ts';

const UNSIGNED = 0x8000;

/** The sizes of the integer types. */
const INTEGERS: Readonly<Record<number, number>> = { 1: 1, 2: 2, 3: 4, 8: 8, 9: 4, 13: 2 };

const TYPE = { float: 4, double: 5, null: 6, timestamp: 7, date: 10, time: 11, datetime: 12 };

/** The parameters of a prepared statement. */
export interface Binding {
  count: number;
  /** A client sends the types only when they change. */
  types: number[];
  /** The first part of each value that COM_STMT_SEND_LONG_DATA has sent. */
  readonly longData: Map<number, string>;
}

/** Reads `count` parameters or query attributes. They have names if the connection supports query attributes. */
export function parametersIn(fields: Fields, binding: Binding, count: number, areNamed: boolean): unknown[] {
  if (count <= 0) return [];
  const nulls = fields.bytes(Math.ceil(count / 8));
  if (fields.littleEndian(1) === 1)
    binding.types = Array.from({ length: count }, () => {
      const type = fields.littleEndian(2);
      if (areNamed) valueIn(fields);
      return type;
    });
  return binding.types.map(
    (type, i) => binding.longData.get(i) ?? (nulls[i >> 3]! & (1 << (i & 7)) ? null : binaryIn(fields, type)),
  );
}

/** Skips the attributes that precede the text of COM_QUERY. */
export function skipAttributes(fields: Fields): void {
  const [count] = [lengthIn(fields), lengthIn(fields)];
  parametersIn(fields, { count, types: [], longData: new Map() }, count, true);
}

/** Reads the first row of parameters of MariaDB's COM_STMT_BULK_EXECUTE. */
export function bulkParametersIn(fields: Fields, binding: Binding): unknown[] {
  const hasTypes = fields.littleEndian(2) & 128;
  if (hasTypes) binding.types = Array.from({ length: binding.count }, () => fields.littleEndian(2));
  return binding.types.map((type) => (fields.littleEndian(1) === 0 ? binaryIn(fields, type) : null));
}

function binaryIn(fields: Fields, flaggedType: number): unknown {
  const type = flaggedType & 0xff;
  const size = INTEGERS[type];
  if (size !== undefined) {
    const value = size === 8 ? fields.bytes(8).readBigUInt64LE() : BigInt(fields.littleEndian(size));
    return exactInteger(flaggedType & UNSIGNED ? value : BigInt.asIntN(8 * size, value));
  }
  if (type === TYPE.null) return null;
  if (type === TYPE.float || type === TYPE.double) {
    const value =
      type === TYPE.float
        ? Number(fields.bytes(4).readFloatLE().toPrecision(7))
        : fields.bytes(8).readDoubleLE();
    return Number.isFinite(value) ? value : String(value);
  }
  const bytes = valueIn(fields);
  if (bytes === null) return null;
  return [TYPE.timestamp, TYPE.date, TYPE.time, TYPE.datetime].includes(type)
    ? timeOf(bytes, type)
    : textOrHex(bytes);
}

/** Trailing fields that are zero may be missing. */
function timeOf(bytes: Buffer, type: number): string {
  const full = Buffer.concat([bytes], 12);
  const padded = (value: number, length = 2): string => String(value).padStart(length, '0');
  const clock = (hours: number, at: number): string => {
    const micros = full.readUInt32LE(at + 2);
    return `${padded(hours)}:${padded(full[at]!)}:${padded(full[at + 1]!)}${micros > 0 ? `.${padded(micros, 6)}` : ''}`;
  };
  if (type === TYPE.time) return `${full[0] ? '-' : ''}${clock(24 * full.readUInt32LE(1) + full[5]!, 6)}`;
  const date = `${padded(full.readUInt16LE(), 4)}-${padded(full[2]!)}-${padded(full[3]!)}`;
  return type === TYPE.date ? date : `${date} ${clock(full[4]!, 5)}`;
}
