import { Cursor } from './cursor.ts';
import {
  DW_FORM_IMPLICIT_CONST,
  DW_FORM_INDIRECT,
  type Encoding,
  encodingOf,
  type Format,
  readValue,
  type ValueKind,
} from './forms.ts';

// Decodes debugging information entries with their abbreviations: DWARF 5, sections 7.5.2 and 7.5.3.

/** The tags that this reader uses. */
export const TAG = {
  class: 0x02,
  enumeration: 0x04,
  compileUnit: 0x11,
  structure: 0x13,
  union: 0x17,
  inlinedSubroutine: 0x1d,
  subprogram: 0x2e,
  namespace: 0x39,
  skeletonUnit: 0x4a,
} as const;

/** The attributes that this reader uses, by code. */
const ATTRIBUTES = {
  3: 'name',
  16: 'stmtList',
  17: 'lowPc',
  18: 'highPc',
  19: 'language',
  27: 'compDir',
  37: 'producer',
  49: 'abstractOrigin',
  52: 'artificial',
  58: 'declFile',
  59: 'declLine',
  71: 'specification',
  82: 'entryPc',
  85: 'ranges',
  88: 'callFile',
  89: 'callLine',
  110: 'linkageName',
  114: 'strOffsetsBase',
  115: 'addrBase',
  116: 'rnglistsBase',
  8199: 'linkageName', // DW_AT_MIPS_linkage_name, before DWARF 4
} as const;

type AttributeName = (typeof ATTRIBUTES)[keyof typeof ATTRIBUTES];

interface Attribute extends Encoding {
  readonly name: AttributeName | undefined;
  readonly isIndirect: boolean;
  /** The value, if the entry does not contain it. */
  readonly constant: number;
}

/** The layout that entries share. */
export interface Abbreviation {
  readonly tag: number;
  readonly hasChildren: boolean;
  /** Whether it has attributes for addresses. */
  readonly hasCode: boolean;
  readonly attributes: readonly Attribute[];
  /** The bytes of all values, or -1 if that varies. */
  readonly size: number;
}

/** A value as it is stored. The unit resolves it. */
export interface Value {
  readonly kind: ValueKind;
  readonly raw: number;
}

/** The attributes of an entry. */
export type Entry = { [name in AttributeName]?: Value };

/** Reads the table that starts at `at`. The result is indexed by code. */
export function readAbbreviations(bytes: Buffer, at: number, format: Format): Abbreviation[] {
  const cursor = new Cursor(bytes, at);
  const table: Abbreviation[] = [];
  for (let code: number; (code = cursor.uleb()) !== 0;) {
    const [tag, hasChildren] = [cursor.uleb(), cursor.byte() !== 0];
    const attributes: Attribute[] = [];
    let total = 0;
    for (;;) {
      const [name, form] = [cursor.uleb(), cursor.uleb()];
      if (name === 0 && form === 0) break;
      const { kind, size } = encodingOf(form, format);
      attributes.push({
        name: ATTRIBUTES[name as keyof typeof ATTRIBUTES],
        kind,
        size,
        isIndirect: form === DW_FORM_INDIRECT,
        constant: form === DW_FORM_IMPLICIT_CONST ? cursor.sleb() : 1,
      });
      total = size < 0 || total < 0 ? -1 : total + size;
    }
    const hasCode = attributes.some(({ name }) => name === 'lowPc' || name === 'ranges');
    table[code] = { tag, hasChildren, hasCode, attributes, size: total };
  }
  return table;
}

/** Reads the values that follow an abbreviation code. */
export function readEntry(cursor: Cursor, { attributes }: Abbreviation, format: Format): Entry {
  const entry: Entry = {};
  for (const attribute of attributes) {
    const { kind, size } = attribute.isIndirect ? encodingOf(cursor.uleb(), format) : attribute;
    const raw = size === 0 ? attribute.constant : readValue(cursor, size);
    if (attribute.name !== undefined) entry[attribute.name] = { kind, raw };
  }
  return entry;
}

/** Like `readEntry`, but it only advances the cursor. */
export function skipEntry(cursor: Cursor, abbreviation: Abbreviation, format: Format): void {
  if (abbreviation.size >= 0) cursor.at += abbreviation.size;
  else
    for (const attribute of abbreviation.attributes) {
      const { size } = attribute.isIndirect ? encodingOf(cursor.uleb(), format) : attribute;
      if (size >= 0) cursor.at += size;
      else readValue(cursor, size);
    }
}
