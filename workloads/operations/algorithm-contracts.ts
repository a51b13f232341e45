import type { Contract, Operation } from './operation.ts';

const UPDATE = 'update: string, saw: { [node]: number }';
const UPDATES = 'updates: { [node]: number }';
const REPLICA =
  '`update` identifies the update as `NODE:NUMBER`, and `saw` counts the updates of each node that the replica had delivered.';

/** An update of a replicated object. */
function update(about: string, fields: Partial<Operation>): Operation {
  return { returns: 'Update', about, ...fields };
}

/** The contract of a replicated object whose `read` returns a state of this shape. */
function replicated(state: string, operations: Contract['operations'], key?: string): Contract {
  const about = "Returns the replica's state, and counts the updates of each node that it has delivered.";
  const read = { readOnly: true, ...(key && { key }), returns: `{ ${UPDATES}, state: ${state} }`, about };
  return { operations: { ...operations, read }, types: { Update: [`{ ${UPDATE} }`, REPLICA] } };
}

const like = (about: string): Operation => ({ key: 'post', takes: 'number', returns: 'boolean', about });

/** The contracts of the workloads for distributed algorithms. */
export const ALGORITHM_CONTRACTS: Readonly<Record<string, Contract>> = {
  likes: {
    operations: {
      add: like("Adds a user's like, and returns whether that changed anything."),
      remove: like("Removes a user's like, and returns whether that changed anything."),
      contains: { ...like('Returns whether the user likes the post.'), readOnly: true },
    },
  },
  broadcast: {
    operations: {
      broadcast: { takes: 'number', about: 'Broadcasts a unique message.' },
      log: {
        readOnly: true,
        returns: '["broadcast" | "deliver", message: number][]',
        about: "Returns the node's events in local order.",
      },
    },
  },
  consensus: {
    operations: {
      propose: {
        key: 'decision',
        takes: 'number | string',
        returns: 'number | string',
        about: 'Proposes a unique value, and returns the decided one.',
      },
    },
  },
  clock: {
    computesWith: 'times',
    operations: {
      read: {
        readOnly: true,
        returns: '{ time: number, error?: number | null, life?: number, steps?: number }',
        about:
          "Returns the node's time and its error bound in ns. `life` changes at each restart, and `steps` counts the clock's jumps.",
      },
      elapsed: {
        readOnly: true,
        takes: 'number',
        returns: 'number',
        about: 'Waits for this number of ns, and returns the duration that the node measured.',
      },
    },
  },
  events: {
    computesWith: 'positions',
    operations: {
      local: { returns: 'Timestamp', about: 'Performs a local event.' },
      send: { takes: 'string', returns: 'Timestamp', about: 'Sends a message to this node.' },
      log: {
        readOnly: true,
        returns: '["local" | "send" | "receive", message: any, Timestamp][]',
        about: "Returns the node's events in order. `message` is a unique ID, or null for a local event.",
      },
    },
    types: { Timestamp: ['number | number[]', 'A Lamport timestamp or a vector.'] },
  },
  generals: {
    operations: {
      command: {
        takes: '"attack" | "retreat"',
        returns: '{ council: any, decision: string }',
        about: 'Makes this general give an order. `council` identifies the instance of agreement.',
      },
      log: {
        readOnly: true,
        returns: '[council: any, decision: string][]',
        about: "Returns the general's decisions.",
      },
    },
  },
  'two-generals': {
    operations: {
      plan: { key: 'battle', about: 'Makes this general propose the battle.' },
      log: {
        readOnly: true,
        returns: '[battle: string, decision: string][]',
        about: 'Returns the battles in which the general attacks, with the decision `attack`.',
      },
    },
  },
  transfer: {
    computesWith: 'times',
    operations: {
      transfer: {
        mayConflict: true,
        hidesLosses: true,
        takes: '{ txn: number, participants: string[], from: string, to: string, amount: number }',
        fails: ['aborted'],
        about: 'Moves money between accounts such as `n2:1`, which belongs to n2. Fails if it was aborted.',
      },
      read: {
        readOnly: true,
        takes: 'string[]',
        returns: '{ [account]: number }',
        about: 'Returns the balances of these accounts.',
      },
      log: {
        readOnly: true,
        returns: '[step: string, txn: any, time?: number][]',
        about: "Returns the node's votes (`yes`, `no`) and decisions (`commit`, `abort`).",
      },
    },
  },
  'replicated-counter': replicated('number', {
    increment: update('Adds an amount.', { takes: 'number' }),
    decrement: update('Subtracts an amount. Optional.', { takes: 'number' }),
  }),
  'replicated-set': replicated('number[]', {
    add: update('Adds an element. The state is sorted.', { takes: 'number' }),
    remove: update('Removes an element. Optional.', { takes: 'number' }),
  }),
  'replicated-register': replicated(
    'number | null',
    { write: update('Writes a unique value.', { hidesLosses: true, key: 'register', takes: 'number' }) },
    'register',
  ),
  'replicated-map': replicated(
    'number[]',
    {
      put: update("Replaces the key's values. The state is sorted, and keeps concurrent values.", {
        key: 'key',
        takes: 'number',
      }),
      delete: update("Removes the key's values.", { key: 'key' }),
    },
    'key',
  ),
  text: {
    ...replicated('number[]', {
      insert: update('Inserts a unique element at a position from 0. A position past the end appends.', {
        takes: '{ element: number, at: number }',
      }),
      delete: update('Deletes the element at a position, and returns it as `element`.', {
        takes: '{ at: number }',
        fails: ['empty'],
      }),
    }),
    types: {
      Update: [`{ ${UPDATE}, state: number[], element?: number }`, `${REPLICA} \`state\` is the new text.`],
    },
  },
};
