import {
  abortedWrite,
  at,
  dropped,
  duplicated,
  futureRead,
  GARBAGE,
  garbage,
  inReads,
  inserted,
  lostWrites,
  negated,
  phantomWrite,
  repeatedResult,
  replaced,
  type Shows,
  shifted,
  swapped,
  tagged,
  within,
} from './kinds.ts';
import {
  type Call,
  type Change,
  type Choice,
  earlier,
  every,
  last,
  type Plant,
  results,
  returning,
} from './plant.ts';

/** The violations that are planted in the histories of a workload. */
export interface Plants {
  /** Correct systems that produce the histories. */
  readonly systems: readonly string[];
  readonly parameters?: Readonly<Record<string, number>>;
  /** Violations whatever faults there were. */
  readonly always: Readonly<Record<string, Plant>>;
  /** Violations unless an indeterminate operation or a restart explains them; planted in runs without faults. */
  readonly faultless: Readonly<Record<string, Plant>>;
}

type Micro = readonly [f: string, key: string, value: unknown];

const microsOf = ({ end }: Call, ...functions: readonly string[]): Micro[] =>
  (end.value as readonly Micro[]).filter(([f]) => functions.includes(f));

const [reads, txns, logs] = [every('read'), every('txn'), every('log')];

const isValue: Shows = (read, write) => read.end.value === write.invoke.value;
const isElement: Shows = (read, write) => (read.end.value as unknown[]).includes(write.invoke.value);
const isDelivered: Shows = (read, write) =>
  (read.end.value as unknown[][]).some(
    ([what, message]) => what === 'deliver' && message === write.invoke.value,
  );
const isInTransaction: Shows = (read, write) =>
  microsOf(write, 'w', 'append').some(([, key, value]) =>
    microsOf(read, 'r').some(([, of, seen]) => of === key && [seen].flat().includes(value)),
  );

/** Writes that are visible although they failed or were never requested. */
const unwritten = (writes: Choice, readers: Choice, shows: Shows) => ({
  'aborted write is visible': abortedWrite(writes, readers, shows),
  'unrequested write is visible': phantomWrite(writes, readers, shows),
});

/** A transaction reads null from a key that an acknowledged transaction had written. */
const lostInTransaction: Plant = (calls) =>
  calls.flatMap((read) =>
    (read.end.value as readonly Micro[]).flatMap(([f, key], i, micros) => {
      const isWritten = (write: Call) =>
        write.end.index < read.invoke.index && microsOf(write, 'w', 'append').some(([, of]) => of === key);
      return f === 'r' && calls.some(isWritten)
        ? [() => returning(read, micros.with(i, ['r', key, null]))]
        : [];
    }),
  );

const registers = (...systems: string[]): Plants => ({
  systems,
  always: {
    'garbage read': results(reads, garbage),
    'lost writes': lostWrites(every('write'), reads, null),
    'read from the future': futureRead(every('write'), reads, isValue),
    ...unwritten(every('write'), reads, isValue),
  },
  faultless: {},
});

const transactions = (systems: string[], wrong: Change, more: Plants['always'] = {}): Plants => ({
  systems,
  always: {
    'garbage read': results(txns, inReads(wrong)),
    'lost writes': lostInTransaction,
    ...unwritten(txns, txns, isInTransaction),
    ...more,
  },
  faultless: {},
});

const inState = (change: Change): Plant => results(reads, at('state', change));

const replicatedCollection = (...systems: string[]): Plants => ({
  systems,
  always: { 'garbage element': inState(inserted()) },
  faultless: { 'lost element': inState(dropped()), 'duplicated element': inState(duplicated()) },
});

const inPolls = (change: Change): Plant =>
  results(every('poll', 'txn'), within(at(1, within(change)), tagged('poll')));

/** Drops an element that has neighbours on both sides. */
const droppedInside: Change = (list) => dropped()(list).slice(1, -1);

const [isDelivery, isBroadcast] = [tagged('deliver'), tagged('broadcast')];

/** A grant is confirmed to a second client, a new process, while the first surely holds the lock. */
const secondHolder: Plant = (calls) =>
  every('write')(calls).flatMap(({ invoke, end }) => {
    const { token } = invoke.value as { readonly token: number };
    const grant = calls.find(
      (call) =>
        call.invoke.key === invoke.key &&
        (call.end.value as { token?: number })?.token === token &&
        call.invoke.f === 'acquire',
    );
    const { lease } = grant!.end.value as { readonly lease: number };
    if (grant!.invoke.time + lease <= end.time) return [];
    const common = { f: 'acquire', process: 1_000 };
    return [
      () =>
        new Map([
          [invoke.index, { ...common, value: null }],
          [end.index, { ...common, value: { token: token + 0.5, lease } }],
        ]),
    ];
  });

/** Plants for every workload, by its name. */
export const PLANTS: Readonly<Record<string, Plants>> = {
  watch: {
    systems: [],
    always: {
      'a repeated event': results(every('poll'), ({ messages }) =>
        messages[0]?.events ? [() => ({ messages: [...messages, messages[0]] })] : [],
      ),
      'a skipped event': results(every('poll'), ({ messages: [first, ...rest] }) =>
        first?.events?.length > 1
          ? [() => ({ messages: [{ ...first, events: first.events.slice(1) }, ...rest] })]
          : [],
      ),
      'a read of garbage': results(every('get'), (result) => [() => ({ ...result, value: GARBAGE })]),
    },
    faultless: {},
  },
  lease: {
    systems: [],
    always: {
      'a lock without an owner': results(every('lock'), (result) => [() => ({ ...result, owner: null })]),
      'a revoked lease that exists': (calls) =>
        every('exists')(calls)
          .filter(({ invoke }) =>
            every('revoke')(calls).some(({ end }) => end.key === invoke.key && end.index < invoke.index),
          )
          .map((call) => () => returning(call, true)),
    },
    faultless: {},
  },
  register: registers('raft', 'abd'),
  cap: registers('cap-cp'),
  set: {
    systems: ['raft'],
    always: {
      'garbage element': results(reads, inserted()),
      'duplicated element': results(reads, duplicated()),
      ...unwritten(every('add'), reads, isElement),
    },
    faultless: {
      'lost element': results((calls) => reads(calls).slice(-1), dropped()),
      'read from the future': futureRead(every('add'), reads, isElement),
    },
  },
  append: transactions(['raft', 'spanner'], inserted(), {
    'duplicated element': results(txns, inReads(duplicated())),
    'lost element': results(txns, inReads(droppedInside)),
  }),
  'rw-register': transactions(['raft'], garbage),
  sql: {
    systems: [],
    always: {
      'garbage element': results(txns, inReads(inserted())),
      'duplicated element': results(txns, inReads(duplicated())),
      'duplicated row': results(txns, within(at(2, duplicated()), tagged('scan'))),
    },
    faultless: {},
  },
  'long-fork': transactions(['raft'], garbage),
  bank: {
    systems: ['raft'],
    always: {
      'money created': results(reads, within(shifted(1))),
      'money destroyed': results(reads, within(shifted(-1))),
      'balance missing': results(reads, within(replaced(null))),
    },
    faultless: {},
  },
  queue: {
    systems: ['raft'],
    always: {
      'garbage element': results(every('dequeue'), garbage),
      'duplicated element': repeatedResult(every('dequeue')),
      ...unwritten(every('enqueue'), every('dequeue'), isValue),
    },
    faultless: { 'lost element': results(every('dequeue'), replaced(null)) },
  },
  kafka: {
    systems: ['raft'],
    always: {
      'garbage message': inPolls(within(at(1, garbage))),
      'duplicated message': inPolls(duplicated()),
      'reordered messages': inPolls(swapped),
    },
    faultless: { 'skipped message': inPolls(droppedInside) },
  },
  counter: {
    systems: ['raft', 'idempotent-rpc'],
    always: {
      'garbage read': results(reads, garbage),
      'lost adds': lostWrites(every('add'), reads, 0),
      'counter gone': lostWrites(every('add'), reads, null),
    },
    faultless: {
      'one add lost': results((calls) => reads(calls).slice(-1), shifted(-1)),
      'one add applied twice': results((calls) => reads(calls).slice(-1), shifted(1)),
    },
  },
  likes: {
    systems: ['idempotent-rpc'],
    always: { 'garbage read': results(every('contains'), garbage) },
    faultless: {
      'wrong final read': results((calls) => every('contains')(calls).slice(-3), negated),
      'wrong result of an update': results((calls) => every('add', 'remove')(alone(calls)), negated),
    },
  },
  'unique-ids': {
    systems: ['raft'],
    always: {
      'repeated id': repeatedResult(every('generate')),
      'first id again': (calls) => calls.slice(1).map((call) => () => returning(call, calls[0]!.end.value)),
    },
    faultless: {},
  },
  echo: {
    systems: [],
    always: { 'garbage echo': results(every('echo'), garbage), 'stale echo': repeatedResult(every('echo')) },
    faultless: {},
  },
  broadcast: {
    systems: ['best-effort-broadcast', 'causal-broadcast'],
    parameters: { logs: 0.1 },
    always: {
      'garbage delivery': results(logs, inserted(['deliver', GARBAGE])),
      'garbage broadcast': results(logs, inserted(['broadcast', GARBAGE])),
      'garbage in place of a message': results(logs, within(at(1, garbage))),
      'duplicated delivery': results(logs, duplicated(isDelivery)),
      'log from the future': futureRead(every('broadcast'), logs, isDelivered),
      ...unwritten(every('broadcast'), logs, isDelivered),
    },
    faultless: {
      'lost delivery': results(last('log'), dropped(isDelivery)),
      'lost broadcast entry': results(last('log'), dropped(isBroadcast)),
      'duplicated broadcast entry': results(logs, duplicated(isBroadcast)),
      'gap in an earlier log': results(earlier('log'), droppedInside),
      'reordered earlier log': results(earlier('log'), swapped),
    },
  },
  consensus: {
    systems: ['paxos'],
    always: { 'garbage decision': results(every('propose'), garbage) },
    faultless: {
      'second decision': (calls) =>
        calls
          .filter(({ invoke, end }) => invoke.value !== end.value)
          .map((call) => () => returning(call, call.invoke.value)),
    },
  },
  lock: {
    systems: ['lock-service'],
    always: {
      'repeated token': repeatedResult(every('acquire')),
      'stale write': results(every('write'), at('after', garbage)),
      'two holders': secondHolder,
    },
    faultless: {},
  },
  clock: {
    systems: ['ntp-clock'],
    always: {
      'clock ahead': results(bounded, at('time', shifted(60e9))),
      'clock behind': results(bounded, at('time', shifted(-60e9))),
      'wrong elapsed time': results(every('elapsed'), shifted(60e9)),
    },
    faultless: {},
  },
  events: {
    systems: ['lamport-clock', 'vector-clock'],
    parameters: { logs: 0.1 },
    always: {
      'reordered events': results(last('log'), swapped),
      'duplicated event': results(last('log'), duplicated()),
    },
    faultless: {
      'lost event': results(
        last('log'),
        dropped(([what]) => what !== 'receive'),
      ),
      'garbage message': results(logs, within(at(1, replaced('garbage')), tagged('receive'))),
      'garbage timestamp': results(every('local', 'send'), garbage),
      'reordered earlier log': results(earlier('log'), swapped),
    },
  },
  generals: {
    systems: ['byzantine-generals'],
    always: {},
    faultless: {
      'garbage decision': results(logs, within(at(1, garbage))),
      'opposite decision': results(logs, within(at(1, replaced('retreat')))),
      'lost decision': results(
        logs,
        dropped(([, decision]) => decision === 'attack'),
      ),
      'garbage council': results(logs, inserted([GARBAGE, 'attack'])),
    },
  },
  'two-generals': {
    systems: ['two-generals'],
    always: {},
    faultless: {
      'garbage battle': results(logs, inserted(['garbage', 'attack'])),
      'lost decision': results(logs, dropped()),
    },
  },
  transfer: {
    systems: ['two-phase-commit'],
    always: { 'money created': results(reads, within(shifted(1))) },
    faultless: {
      'one node aborts': results(logs, within(at(0, replaced('abort')), tagged('commit'))),
      'garbage commit': results(logs, inserted(['commit', GARBAGE])),
      'aborted transfer commits': abortedWrite(every('transfer'), logs, () => true),
    },
  },
  'replicated-counter': {
    systems: ['g-counter', 'pn-counter'],
    always: { 'garbage read': inState(garbage) },
    faultless: { 'one too many': inState(shifted(1)), 'one too few': inState(shifted(-1)) },
  },
  'replicated-set': replicatedCollection('g-set', 'or-set'),
  'replicated-map': replicatedCollection('op-map'),
  text: replicatedCollection('rga', 'collab-text'),
  'replicated-register': {
    systems: ['lww-register'],
    always: { 'garbage read': inState(garbage) },
    faultless: { 'lost writes': inState(replaced(null)) },
  },
};

/** The calls that overlap with no other call on their key. */
function alone(calls: readonly Call[]): readonly Call[] {
  return calls.filter(({ invoke, end }) =>
    calls.every(
      (other) =>
        other.invoke === invoke ||
        other.invoke.key !== invoke.key ||
        other.end.index < invoke.index ||
        other.invoke.index > end.index,
    ),
  );
}

/** Readings of clocks that state their error. */
function bounded(calls: readonly Call[]): readonly Call[] {
  return reads(calls).filter(({ end }) => (end.value as { readonly error: unknown }).error !== null);
}
