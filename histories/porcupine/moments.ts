import { integerOf, isCount, shown } from '../event.ts';

/** An operation as Porcupine records it. */
export interface Recorded {
  /** A string if the ID cannot be a process number. */
  readonly client: number | string;
  readonly input: unknown;
  /** Undefined if no response was recorded. */
  readonly output: unknown;
  readonly from: number | undefined;
  readonly to: number | undefined;
}

/** The invocation or the return of an operation. */
export interface Moment {
  readonly call: Recorded;
  readonly isCall: boolean;
}

type Fields = Readonly<Record<string, unknown>>;

/** Returns the invocations and returns in chronological order. Throws an `Error` for a record that is neither an operation nor an event. */
export function momentsOf(records: readonly unknown[]): Moment[] {
  const all = records.map(withNormalizedFieldNames);
  return all.some((record) => 'kind' in record) ? momentsOfEvents(all) : momentsOfOperations(all);
}

/** Normalizes field names to lowercase without underscores, so that `ClientId`, `clientId` and `client_id` are equal. */
export function withNormalizedFieldNames(record: unknown): Fields {
  if (typeof record !== 'object' || record === null || Array.isArray(record))
    throw new Error(`an operation must be an object, not ${JSON.stringify(record)}`);
  return Object.fromEntries(
    Object.entries(record).map(([name, value]) => [name.replaceAll('_', '').toLowerCase(), value]),
  );
}

/**
 * Converts operations to moments. Operations that share an instant are concurrent, so invocations sort before
 * returns with the same time.
 */
function momentsOfOperations(records: readonly Fields[]): Moment[] {
  const moments = records.flatMap((record, i) => {
    const [from, to] = [parseTime(record.call, 'Call', i), parseTime(record.return, 'Return', i)];
    if (from === undefined) throw new Error(`operation ${i} has no "Call", the time of its invocation`);
    const hasReturned = to !== undefined && to >= from;
    const output = hasReturned ? record.output : undefined;
    const call = {
      client: clientOf(record, i),
      input: record.input,
      output,
      from: Number(from),
      to: Number(to ?? from),
    };
    const begin = { call, isCall: true, at: from };
    return hasReturned ? [begin, { call, isCall: false, at: to }] : [begin];
  });
  return moments.sort((a, b) => compare(a.at, b.at) || Number(b.isCall) - Number(a.isCall));
}

function momentsOfEvents(records: readonly Fields[]): Moment[] {
  const open = new Map<string, { output: unknown } & Recorded>();
  return records.map((record, i) => {
    const [kind, id] = [String(record.kind), JSON.stringify(integerOf(record.id))];
    const isCall = /^(false$|0$|call)/i.test(kind);
    if (!isCall && !/^(true$|1$|ret)/i.test(kind))
      throw new Error(
        `"Kind" of event ${i} must be false for a call or true for a return, not ${shown(record.kind)}`,
      );
    if (isCall) {
      if (open.has(id)) throw new Error(`event ${i} has the "Id" of a call that has not returned: ${id}`);
      const untimed = { from: undefined, to: undefined };
      const call = { client: clientOf(record, i), input: record.value, output: undefined, ...untimed };
      open.set(id, call);
      return { call, isCall };
    }
    const call = open.get(id);
    if (call === undefined) throw new Error(`event ${i} returns from call ${record.id}, which never began`);
    open.delete(id);
    call.output = record.value ?? null;
    return { call, isCall };
  });
}

function clientOf({ clientid }: Fields, i: number): Recorded['client'] {
  const id = integerOf(clientid ?? 0);
  if (isCount(id)) return id;
  if (typeof id === 'string' || Number.isInteger(id)) return String(id);
  throw new Error(`"ClientId" of operation ${i} must be an integer or a string, not ${shown(clientid)}`);
}

/** Parses a field of operation `i`. Unix nanoseconds become a bigint, since rounding them could change the order. */
function parseTime(time: unknown, field: string, i: number): bigint | number | undefined {
  if (time === undefined || time === null) return undefined;
  if (typeof time === 'number' && Number.isFinite(time)) return time;
  if (typeof time === 'string' && /^-?\d+$/.test(time)) return BigInt(time);
  throw new Error(`"${field}" of operation ${i} must be a number, not ${shown(time)}`);
}

function compare(a: bigint | number, b: bigint | number): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
