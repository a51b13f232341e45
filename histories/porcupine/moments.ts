/** An operation as Porcupine records it. */
export interface Recorded {
  readonly client: number;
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
    const [from, to] = [parseTime(record.call), parseTime(record.return)];
    if (from === undefined) throw new Error(`operation ${i} has no "Call", the time of its invocation`);
    const hasReturned = to !== undefined && to >= from;
    const output = hasReturned ? record.output : undefined;
    const call = {
      client: clientOf(record),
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
  const open = new Map<unknown, { output: unknown } & Recorded>();
  return records.map((record, i) => {
    const isCall = record.kind === false || record.kind === 0 || /^call/i.test(String(record.kind));
    if (isCall) {
      const untimed = { from: undefined, to: undefined };
      const call = { client: clientOf(record), input: record.value, output: undefined, ...untimed };
      open.set(record.id, call);
      return { call, isCall };
    }
    const call = open.get(record.id);
    if (call === undefined) throw new Error(`event ${i} returns from call ${record.id}, which never began`);
    open.delete(record.id);
    call.output = record.value ?? null;
    return { call, isCall };
  });
}

function clientOf({ clientid }: Fields): number {
  return typeof clientid === 'number' && Number.isInteger(clientid) && clientid >= 0 ? clientid : 0;
}

/** Parses a time. Unix nanoseconds become a bigint, since rounding them could change the order. */
function parseTime(time: unknown): bigint | number | undefined {
  if (typeof time === 'number') return time;
  return typeof time === 'string' && /^-?\d+$/.test(time) ? BigInt(time) : undefined;
}

function compare(a: bigint | number, b: bigint | number): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
