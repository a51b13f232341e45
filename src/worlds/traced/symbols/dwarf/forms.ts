import type { Cursor } from './cursor.ts';

// The encodings of attribute values: DWARF 5, section 7.5.6, and GNU's extensions for split DWARF and dwz.

/** The meaning of the number that `readValue` returns. */
export type ValueKind =
  | 'constant'
  | 'address'
  | 'address-index'
  | 'list-index'
  | 'inline-string'
  | 'string-offset'
  | 'line-string-offset'
  | 'string-index'
  | 'supplementary-string-offset'
  | 'unit-reference'
  | 'file-reference'
  | 'supplementary-reference'
  | 'other';

/** The properties of a unit that determine the sizes of values. */
export interface Format {
  readonly version: number;
  readonly offsetSize: number;
  readonly addressSize: number;
}

/** A form in one format. */
export interface Encoding {
  readonly kind: ValueKind;
  /** A number of bytes, or one of the negative constants below. */
  readonly size: number;
}

const [ULEB, SLEB, STRING, BLOCK, BLOCK1, BLOCK2, BLOCK4] = [-1, -2, -3, -4, -5, -6, -7];
const [OFFSET, ADDRESS] = [-8, -9];

const DW_FORM_REF_ADDR = 0x10;
/** The value is in the abbreviation. */
export const DW_FORM_IMPLICIT_CONST = 0x21;
/** The form precedes the value. */
export const DW_FORM_INDIRECT = 0x16;

const FORMS: Readonly<Record<number, readonly [ValueKind, number]>> = {
  1: ['address', ADDRESS], // addr
  3: ['other', BLOCK2], // block2
  4: ['other', BLOCK4], // block4
  5: ['constant', 2], // data2
  6: ['constant', 4], // data4
  7: ['constant', 8], // data8
  8: ['inline-string', STRING], // string
  9: ['other', BLOCK], // block
  10: ['other', BLOCK1], // block1
  11: ['constant', 1], // data1
  12: ['constant', 1], // flag
  13: ['constant', SLEB], // sdata
  14: ['string-offset', OFFSET], // strp
  15: ['constant', ULEB], // udata
  16: ['file-reference', OFFSET], // ref_addr
  17: ['unit-reference', 1], // ref1
  18: ['unit-reference', 2], // ref2
  19: ['unit-reference', 4], // ref4
  20: ['unit-reference', 8], // ref8
  21: ['unit-reference', ULEB], // ref_udata
  22: ['other', ULEB], // indirect
  23: ['constant', OFFSET], // sec_offset
  24: ['other', BLOCK], // exprloc
  25: ['constant', 0], // flag_present
  26: ['string-index', ULEB], // strx
  27: ['address-index', ULEB], // addrx
  28: ['supplementary-reference', 4], // ref_sup4
  29: ['supplementary-string-offset', OFFSET], // strp_sup
  30: ['other', 16], // data16
  31: ['line-string-offset', OFFSET], // line_strp
  32: ['other', 8], // ref_sig8
  33: ['constant', 0], // implicit_const
  34: ['list-index', ULEB], // loclistx
  35: ['list-index', ULEB], // rnglistx
  36: ['supplementary-reference', 8], // ref_sup8
  37: ['string-index', 1], // strx1
  38: ['string-index', 2], // strx2
  39: ['string-index', 3], // strx3
  40: ['string-index', 4], // strx4
  41: ['address-index', 1], // addrx1
  42: ['address-index', 2], // addrx2
  43: ['address-index', 3], // addrx3
  44: ['address-index', 4], // addrx4
  7937: ['address-index', ULEB], // GNU_addr_index
  7938: ['string-index', ULEB], // GNU_str_index
  7968: ['supplementary-reference', OFFSET], // GNU_ref_alt
  7969: ['supplementary-string-offset', OFFSET], // GNU_strp_alt
};

/** Throws a `RangeError` for an unknown form. */
export function encodingOf(form: number, { version, offsetSize, addressSize }: Format): Encoding {
  const known = FORMS[form];
  if (known === undefined) throw new RangeError(`unknown DWARF form 0x${form.toString(16)}`);
  const [kind, size] = known;
  if (size === ADDRESS || (form === DW_FORM_REF_ADDR && version === 2)) return { kind, size: addressSize };
  return { kind, size: size === OFFSET ? offsetSize : size };
}

/** Reads a value. For an inline string or a block it returns the position. */
export function readValue(cursor: Cursor, size: number): number {
  if (size >= 0) return cursor.uint(size);
  if (size === ULEB) return cursor.uleb();
  if (size === SLEB) return cursor.sleb();
  const { at } = cursor;
  if (size === STRING) cursor.skipString();
  else {
    const length =
      size === BLOCK ? cursor.uleb() : cursor.uint(size === BLOCK1 ? 1 : size === BLOCK2 ? 2 : 4);
    cursor.at += length;
  }
  return at;
}
