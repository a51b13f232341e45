import { shown } from '../event.ts';
import type { Key } from '../op.ts';
import { type Moment, type Recorded, withNormalizedFieldNames } from './moments.ts';

/** A Porcupine operation, translated to the terms of a history. */
export interface Call {
  readonly process: number;
  readonly f: string;
  readonly key: Key | undefined;
  readonly argument: unknown;
  readonly result: unknown;
  readonly outcome: 'ok' | 'fail' | 'info';
  readonly error: string | undefined;
  readonly from: number | undefined;
  readonly to: number | undefined;
}

/** Operation names by their numeric codes in Porcupine's examples: for a key-value store, and for etcd's registers (with `arg1` and `arg2`). */
const STORE_OPERATIONS = ['get', 'put', 'append'];
const REGISTER_OPERATIONS = ['read', 'write', 'cas'];
const KNOWN_OPERATIONS = [...STORE_OPERATIONS, ...REGISTER_OPERATIONS, 'add'];

/** Translates each recorded operation. Throws an `Error` for an input of an unknown kind. */
export function withNames(moments: readonly Moment[]): ReadonlyMap<Recorded, Call> {
  const processes = processesOf(moments);
  const isSet = moments.some(
    ({ call: { output } }) => isObject(output) && 'values' in withNormalizedFieldNames(output),
  );
  const calls = [...processes].map(
    ([recorded, process]) => [recorded, callOf(recorded, process, isSet)] as const,
  );
  const isRegister = !isSet && !calls.some(([, { f }]) => f === 'append');
  // Go has no null, so 0 or "" means an unset register, unless the outputs have an `exists` field.
  const hasExistsField = moments.some(({ call: { output } }) => 'exists' in outputFieldsOf(output));
  const zeroToNull = (value: unknown): unknown => {
    if (Array.isArray(value)) return value.map(zeroToNull);
    return !hasExistsField && (value === 0 || value === '') ? null : value;
  };
  return new Map(
    calls.map(([recorded, call]) => {
      if (!isRegister) return [recorded, call];
      const f = REGISTER_NAMES[call.f] ?? call.f;
      return [recorded, { ...call, f, argument: zeroToNull(call.argument), result: zeroToNull(call.result) }];
    }),
  );
}

const REGISTER_NAMES: Readonly<Record<string, string>> = { get: 'read', put: 'write' };

/** Assigns a process to each operation: its client ID, or a new process if that client is busy, since client IDs are optional. */
function processesOf(moments: readonly Moment[]): Map<Recorded, number> {
  const processes = new Map<Recorded, number>();
  const busy = new Set<number>();
  let next = 1;
  const named = new Map<string, number>();
  for (const { call } of moments) if (typeof call.client === 'number') next = Math.max(next, call.client + 1);
  for (const { call, isCall } of moments) {
    if (!isCall) {
      busy.delete(processes.get(call)!);
      continue;
    }
    const { client } = call;
    if (typeof client === 'string' && !named.has(client)) named.set(client, next++);
    const own = typeof client === 'string' ? named.get(client)! : client;
    const process = busy.has(own) ? next++ : own;
    busy.add(process);
    processes.set(call, process);
  }
  return processes;
}

function callOf({ input, output, from, to }: Recorded, process: number, isSet: boolean): Call {
  const inputFields = withNormalizedFieldNames(input);
  const outputFields = outputFieldsOf(output);
  const f = functionOf(inputFields, isSet);
  const { key, arg1, arg2, value = arg1 } = inputFields;
  const argument =
    f === 'cas' ? casOf(inputFields, [arg1, arg2]) : f === 'get' || f === 'read' ? null : value;
  if (key !== undefined && key !== null && typeof key !== 'string' && typeof key !== 'number')
    throw new Error(`"Key" must be a string or a number, not ${shown(key)}`);
  const isCasMismatch = f === 'cas' && flagOf(outputFields, 'ok') === false;
  const isOpen = output === undefined || flagOf(outputFields, 'unknown') === true;
  return {
    process,
    f,
    argument,
    from,
    to,
    key: key ?? undefined,
    result:
      argument === null ? (flagOf(outputFields, 'exists') === false ? null : outputFields.value) : argument,
    outcome: isOpen ? 'info' : isCasMismatch ? 'fail' : 'ok',
    error: isCasMismatch ? 'mismatch' : undefined,
  };
}

function flagOf(fields: Readonly<Record<string, unknown>>, name: string): boolean | undefined {
  const flag = fields[name] ?? undefined;
  if (flag === undefined || typeof flag === 'boolean') return flag;
  throw new Error(`"${name}" of an output must be true or false, not ${shown(flag)}`);
}

/** Returns the fields of an output. A primitive output becomes the field `value`. */
function outputFieldsOf(output: unknown): Readonly<Record<string, unknown>> {
  if (!isObject(output)) return { value: output ?? null };
  const { values = null, ...rest } = withNormalizedFieldNames(output);
  return { value: values, ...rest };
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function functionOf(inputFields: Readonly<Record<string, unknown>>, isSet: boolean): string {
  const { op = inputFields.type ?? inputFields.f } = inputFields;
  const names = 'arg1' in inputFields ? REGISTER_OPERATIONS : STORE_OPERATIONS;
  // `true` means a read for a register, and an add for a set.
  const booleanOperations = isSet ? ['read', 'add'] : ['write', 'read'];
  const f =
    typeof op === 'number'
      ? names[op]
      : typeof op === 'boolean'
        ? booleanOperations[Number(op)]
        : String(op).toLowerCase();
  if (f !== undefined && KNOWN_OPERATIONS.includes(f)) return f;
  throw new Error(
    `an input like ${JSON.stringify(inputFields)} is not recognized; its "op" must be ${KNOWN_OPERATIONS.join(', ')}, or a number: 0 get, 1 put, 2 append`,
  );
}

function casOf(inputFields: Readonly<Record<string, unknown>>, args: readonly unknown[]): readonly unknown[] {
  const { from = inputFields.old ?? inputFields.expected, to = inputFields.new ?? inputFields.value } =
    inputFields;
  return args[1] === undefined ? [from, to] : args;
}
