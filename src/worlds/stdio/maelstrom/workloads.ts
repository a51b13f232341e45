import type { Invocation } from '../../../core/world/client.ts';
import type { Guarantee } from '../../../core/world/system.ts';
import { KEY_DOES_NOT_EXIST } from './errors.ts';
import { type Exchange, field, isAnything, isInteger, isList } from './exchange.ts';
import { numberOf } from './keys.ts';
import { assign, poll, send } from './logs.ts';
import { transaction } from './transactions.ts';

/** Maps one of Maelstrom's workloads (doc/workloads.md) to a Momus workload, with the messages of each function. */
export interface MaelstromWorkload {
  readonly workload: string;
  readonly functions: Readonly<Record<string, Exchange>>;
  /** The guarantees to check, or null to use the `consistency` parameter. */
  readonly promises: readonly Guarantee[] | null;
}

/** A request that carries the operation's value in the field `name`. The response is only an acknowledgement. */
function update(type: string, name: string): Exchange {
  return { request: ({ value }) => ({ type, [name]: value }), result: (_, { value }) => value };
}

/** A read of the whole state, which the response carries in the field `name`. */
function read(name: string, isValid: (value: unknown) => value is unknown, expected: string): Exchange {
  return {
    reads: true,
    request: () => ({ type: 'read' }),
    result: (response) => field(response, name, isValid, expected),
  };
}

function keyed(
  request: (operation: Invocation) => Record<string, unknown>,
  type: string,
): Exchange['request'] {
  return (operation) => ({ type, key: numberOf(operation.key!), ...request(operation) });
}

const counter = {
  add: update('add', 'delta'),
  read: read('value', isInteger, 'a whole number'),
};

const transactions = { txn: transaction };

/** The supported workloads, by their Maelstrom names. */
export const MAELSTROM_WORKLOADS = {
  echo: {
    workload: 'echo',
    promises: [],
    functions: {
      echo: {
        request: ({ value }) => ({ type: 'echo', echo: value }),
        result: (response) => field(response, 'echo', isAnything, 'what was sent'),
      },
    },
  },
  'unique-ids': {
    workload: 'unique-ids',
    promises: [],
    functions: {
      generate: {
        request: () => ({ type: 'generate' }),
        result: (response) => field(response, 'id', isAnything, 'the new id'),
      },
    },
  },
  broadcast: {
    workload: 'set',
    promises: ['eventual'],
    functions: {
      add: update('broadcast', 'message'),
      read: read('messages', isList, 'a list of all messages'),
    },
  },
  'g-set': {
    workload: 'set',
    promises: ['eventual'],
    functions: { add: update('add', 'element'), read: read('value', isList, 'a list of all elements') },
  },
  'g-counter': { workload: 'counter', promises: ['eventual'], functions: counter },
  'pn-counter': { workload: 'counter', promises: ['eventual'], functions: counter },
  'lin-kv': {
    workload: 'register',
    promises: ['linearizable'],
    functions: {
      read: {
        reads: true,
        request: keyed(() => ({}), 'read'),
        result: (response) => field(response, 'value', isAnything, 'the value of the key'),
        means: { [KEY_DOES_NOT_EXIST]: null },
      },
      write: {
        request: keyed(({ value }) => ({ value }), 'write'),
        result: (_, { value }) => value,
      },
      cas: {
        request: keyed(({ value }) => {
          const [from, to] = value as readonly [unknown, unknown];
          return { from, to };
        }, 'cas'),
        result: (_, { value }) => value,
      },
    },
  },
  'txn-list-append': { workload: 'append', promises: null, functions: transactions },
  'txn-rw-register': { workload: 'rw-register', promises: null, functions: transactions },
  kafka: { workload: 'kafka', promises: [], functions: { send, poll, assign } },
} as const satisfies Readonly<Record<string, MaelstromWorkload>>;

export type MaelstromName = keyof typeof MAELSTROM_WORKLOADS;
