import type { Vocabulary } from '../transactions/input/micro-operations.ts';

/** The list that a scan "reads" from a key that it did not return. It is recognized by its identity. */
export const NOT_SCANNED: readonly never[] = [];

export const PAST_TENSE = { insert: 'inserted', update: 'updated', delete: 'deleted' } as const;

/** Describes the translated lists of `asLists` by the rows and statements that they stand for. */
export const SQL_VOCABULARY: Vocabulary = {
  read(key, list) {
    if (list === NOT_SCANNED) return `did not find key ${key} in a scan`;
    if (typeof key !== 'string') return undefined;
    const last = list.at(-1);
    if (last === undefined) return `did not find ${rowOf(key)}`;
    if (last === 'delete') return `saw ${rowOf(key)} as deleted`;
    return `saw the ${last === 'insert' ? 'original' : 'updated'} ${rowOf(key)}`;
  },
  write(key, element) {
    if (typeof key !== 'string') return undefined;
    const statement = element as keyof typeof PAST_TENSE;
    return { did: `${PAST_TENSE[statement]} ${rowOf(key)}`, noun: `${statement} of ${rowOf(key)}` };
  },
};

/** The lists of a row have string keys that end with the row's ID. */
function rowOf(key: string): string {
  return `row ${key.split(' ').at(-1)}`;
}
