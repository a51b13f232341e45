/** The position of a value in plain data. */
export interface Position {
  /** The nearest field that contains the value. The first item of a `[name, value]` pair counts as a field. */
  readonly field: string;
  readonly isInHeaders: boolean;
  /** Whether the value is a key, or is in a field with names that Momus interprets, such as those of hosts and anomalies. */
  readonly isName: boolean;
}

/** Returns the replacement for a value, or the value itself. */
export type Mapper = (value: unknown, position: Position) => unknown;

const NAME_FIELD =
  /^(at|blindSpots|checker|effect|excuse|f|fault|faults|from|grudge|host|kind|level|messageCode|node|process|promise|restarts|script|to|type|valid|what)$/;

const ROOT: Position = { field: '', isInHeaders: false, isName: false };
const KEY: Position = { ...ROOT, isName: true };

/** Maps every value and key in plain data. Unchanged parts keep their identity, so the result is `data` if nothing was replaced. */
export function mapValues<T>(data: T, map: Mapper, position = ROOT): T {
  const mapped = map(data, position);
  if (typeof data !== 'object' || data === null || mapped !== data || ArrayBuffer.isView(data))
    return mapped as T;
  if (Array.isArray(data)) {
    const isPair = data.length === 2 && typeof data[0] === 'string' && /^[\w-]+$/.test(data[0]);
    const items = data.map((item, i) =>
      mapValues(item, map, isPair && i === 1 ? { ...position, field: data[0] } : position),
    );
    return items.every((item, i) => Object.is(item, data[i])) ? data : (items as T);
  }
  if (data instanceof Map || data instanceof Set) {
    const items = [...data];
    const replaced = mapValues(items, map, position);
    return replaced === items ? data : ((data instanceof Map ? new Map(replaced) : new Set(replaced)) as T);
  }
  let hasChanged = false;
  const entries = Object.entries(data).map(([field, value]) => {
    const isName = position.isName || NAME_FIELD.test(field);
    const isInHeaders = position.isInHeaders || field === 'headers';
    const entry = [map(field, KEY), mapValues(value, map, { field, isInHeaders, isName })];
    hasChanged ||= entry[0] !== field || !Object.is(entry[1], value);
    return entry;
  });
  return hasChanged ? Object.fromEntries(entries) : data;
}
