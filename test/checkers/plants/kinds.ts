import { type Call, type Change, type Choice, type Edit, type Plant, returning } from './plant.ts';

// General kinds of violations. A change works on any result of the right shape.

/** A value that no workload writes. */
export const GARBAGE = 987_654_321;

// biome-ignore lint/suspicious/noExplicitAny: as for `Change`
type Test = (value: any) => boolean;

const places = (list: unknown, where: Test): number[] =>
  Array.isArray(list) ? list.flatMap((element, i) => (where(element) ? [i] : [])) : [];

const any: Test = () => true;

export const replaced =
  (by: unknown): Change =>
  (result) =>
    result === by ? [] : [() => by];

export const garbage: Change = replaced(GARBAGE);

export const shifted =
  (by: number): Change =>
  (result) =>
    typeof result === 'number' ? [() => result + by] : [];

export const negated: Change = (result) => (typeof result === 'boolean' ? [() => !result] : []);

export const inserted =
  (element: unknown = GARBAGE): Change =>
  (list) =>
    Array.isArray(list)
      ? [0, list.length >> 1, list.length].map((i) => () => list.toSpliced(i, 0, element))
      : [];

export const dropped =
  (where: Test = any): Change =>
  (list) =>
    places(list, where).map((i) => () => list.toSpliced(i, 1));

export const duplicated =
  (where: Test = any): Change =>
  (list) =>
    places(list, where).map((i) => () => list.toSpliced(i, 0, list[i]));

export const swapped: Change = (list) =>
  places(list, any)
    .slice(1)
    .map((i) => () => list.toSpliced(i - 1, 2, list[i], list[i - 1]));

/** Changes one field of an object, or one position of a list. */
export const at =
  (field: string | number, change: Change): Change =>
  (whole) => {
    if (whole?.[field] === undefined) return [];
    const put = (part: unknown) =>
      Array.isArray(whole) ? whole.with(field as number, part) : { ...whole, [field]: part };
    return change(whole[field]).map((part) => () => put(part()));
  };

/** Changes any element of a list, or any field of an object. */
export const within =
  (change: Change, where: Test = any): Change =>
  (whole) => {
    const fields = Array.isArray(whole) ? places(whole, where) : Object.keys(whole ?? {});
    return fields.flatMap((field) => at(field, change)(whole));
  };

/** Tests the first element of a micro-operation or a log entry. */
export const tagged =
  (tag: string): Test =>
  (entry) =>
    entry[0] === tag;

/** Changes the value that a transaction read. */
export const inReads = (change: Change): Change => within(at(2, change), tagged('r'));

/** Whether the result of a read shows the effect of a write. */
export type Shows = (read: Call, write: Call) => boolean;

function seen(writes: Choice, reads: Choice, shows: Shows, edit: (write: Call) => Edit): Plant {
  return (calls) => {
    const all = reads(calls);
    return writes(calls)
      .filter((write) =>
        all.some((read) => read !== write && read.invoke.key === write.invoke.key && shows(read, write)),
      )
      .map((write) => () => edit(write));
  };
}

/** A write whose effect is visible is reported as failed. */
export const abortedWrite = (writes: Choice, reads: Choice, shows: Shows): Plant =>
  seen(
    writes,
    reads,
    shows,
    ({ invoke, end }) => new Map([[end.index, { type: 'fail', value: invoke.value }]]),
  );

/** A write whose effect is visible was never requested. */
export const phantomWrite = (writes: Choice, reads: Choice, shows: Shows): Plant =>
  seen(
    writes,
    reads,
    shows,
    ({ invoke, end }) =>
      new Map([
        [invoke.index, null],
        [end.index, null],
      ]),
  );

/** A call returns the result of an earlier call on the same key that had ended before it began. */
export const repeatedResult =
  (choice: Choice, where: Test = (value) => value !== null): Plant =>
  (calls) =>
    choice(calls).flatMap((call, _, all) => {
      const before = all.findLast(
        ({ invoke, end }) =>
          end.index < call.invoke.index && invoke.key === call.invoke.key && where(end.value),
      );
      return before === undefined ? [] : [() => returning(call, before.end.value)];
    });

/** A read returns the result of a later read, which shows a write that began only after the first read had ended. */
export const futureRead =
  (writes: Choice, reads: Choice, shows: Shows): Plant =>
  (calls) => {
    const all = reads(calls);
    return writes(calls).flatMap((write) => {
      const same = all.filter(({ invoke }) => invoke.key === write.invoke.key);
      const early = same.findLast(({ end }) => end.index < write.invoke.index);
      const late = same.findLast((read) => shows(read, write));
      return early && late ? [() => returning(early, late.end.value)] : [];
    });
  };

/** A read that began after a write on its key was acknowledged returns the initial value. */
export const lostWrites =
  (writes: Choice, reads: Choice, initial: unknown): Plant =>
  (calls) => {
    const all = writes(calls);
    return reads(calls)
      .filter(({ invoke }) => all.some(({ end }) => end.key === invoke.key && end.index < invoke.index))
      .map((read) => () => returning(read, initial));
  };
