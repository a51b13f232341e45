import {
  type Completion,
  type Invocation,
  randomOf,
  registry,
  resolveSpec,
  runSpec,
  type SpecInput,
  type System,
} from '../../../src/index.ts';
import { LATENCY, type Level, LogStore, Session, type Transaction } from './log-store.ts';

// biome-ignore lint/suspicious/noExplicitAny: each workload has its own arguments
type Op = Invocation & { value: any };
export type Handler = (op: Op, txn: Transaction) => Completion;

const ok = (value?: unknown): Completion => ({ type: 'ok', value });
const fail = (error: string): Completion => ({ type: 'fail', error });
const sum = (values: unknown[]) => (values as number[]).reduce((a, b) => a + b, 0);
const range = (from: number, to: number) => Array.from({ length: to - from + 1 }, (_, i) => from + i);

function written(txn: Transaction, key: unknown, value: unknown, result?: unknown): Completion {
  txn.write(key, value);
  return ok(result);
}

export const register: Handler = ({ f, key, value }, txn) => {
  if (f === 'write' || f === 'delete') return written(txn, key, value);
  const current = txn.read(key).at(-1) ?? null;
  if (f === 'read') return ok(current);
  return current === value[0] ? written(txn, key, value[1]) : fail('mismatch');
};

const transactions =
  (resultOf: (updates: unknown[]) => unknown): Handler =>
  ({ value: steps }, txn) =>
    ok(
      steps.map(([f, key, value, ...rest]: Op['value']) => {
        if (f === 'r') return [f, key, resultOf(txn.read(key)), ...rest];
        if (f === 'scan')
          return [
            f,
            key,
            range(key[0], key[1])
              .map((row) => [row, txn.read(row)] as const)
              .filter(([, list]) => list.length > 0),
            ...rest,
          ];
        if (f !== 'append-rollback') txn.write(key, value);
        return [f, key, value, ...rest];
      }),
    );

export const HANDLERS: Record<string, Handler> = {
  register,
  cap: register,
  set: ({ f, value }, txn) => (f === 'read' ? ok(txn.read(undefined)) : written(txn, undefined, value)),
  counter: ({ f, value }, txn) =>
    f === 'read' ? ok(sum(txn.read(undefined))) : written(txn, undefined, value),
  append: transactions((list) => list),
  sql: transactions((list) => (list.length === 0 ? null : list)),
  'rw-register': transactions((values) => values.at(-1) ?? null),
  'long-fork': transactions((values) => values.at(-1) ?? null),
  bank({ f, value }, txn) {
    const balance = (account: number) => sum(txn.read(account)) + (account === 0 ? 100 : 0);
    if (f === 'read')
      return ok(Object.fromEntries(range(0, 7).map((account) => [account, balance(account)])));
    if (balance(value.from) < value.amount) return fail('insufficient');
    txn.write(value.from, -value.amount);
    return written(txn, value.to, value.amount);
  },
  queue({ f, value }, txn) {
    if (f === 'enqueue') return written(txn, 'in', value);
    const taken = txn.read('out').flat();
    const left = txn.read('in').filter((element) => !taken.includes(element));
    const result = f === 'drain' ? left : left[0];
    return result === undefined ? fail('empty') : written(txn, 'out', result, result);
  },
  likes({ f, key, value }, txn) {
    const likes = txn.read(`${key} ${value}`).at(-1) === true;
    return f === 'contains'
      ? ok(likes)
      : written(txn, `${key} ${value}`, f === 'add', likes !== (f === 'add'));
  },
  lock({ f, key, value }, txn) {
    const changes = txn.read(key);
    if (f === 'acquire')
      return changes.at(-1) ? fail('held') : written(txn, key, true, { token: changes.length + 1 });
    if (f === 'release') return written(txn, key, false);
    return written(txn, `${key} data`, value.token, { after: txn.read(`${key} data`).at(-1) ?? null });
  },
};

function writtenKeys({ f, key, value }: Op): unknown[] {
  if (f === 'txn')
    return value
      .filter(([step]: string[]) => step === 'w' || step === 'append')
      .map(([, row]: unknown[]) => row);
  if (f === 'transfer') return [value.from, value.to];
  return f === 'read' || f === 'contains' ? [] : [key];
}

export interface Store extends Partial<System['guarantees']> {
  readonly workload: string;
  readonly functions: readonly string[];
  readonly level: Level;
  readonly handler?: Handler;
  /** Whether a client can resume a session on another node. */
  readonly hasTokens?: boolean;
}

/** Tests an in-memory store. Some of its operations go unanswered, and only half of those take effect. */
export async function runStore(
  { workload, functions, level, safety = [], liveness = [], hasTokens, handler = HANDLERS[workload]! }: Store,
  seed: number,
  input: SpecInput = {},
) {
  const random = randomOf(seed).fork('store');
  const store = new LogStore(level, random);
  const timeLimit = input.timeLimit ?? 1.5e9;
  const sessions: Session[] = [];
  let now = () => 0;
  const system: System = {
    ...registry.systems.abd!,
    guarantees: { safety, liveness },
    serves: { [workload]: functions },
    deploy: () => ({
      program(context) {
        now = () => context.monotonic();
        return { onMessage() {} };
      },
      client({ sleep }) {
        let session: Session;
        return {
          async open(node) {
            session = new Session(node);
          },
          async invoke(op) {
            if (typeof op.session === 'number')
              session = Object.assign(sessions[op.session]!, { node: session.node });
            // These locks have no lease, so an unanswered acquisition would block them forever.
            const isUnanswered = workload !== 'lock' && now() < timeLimit && random.chance(0.02);
            const isLost = isUnanswered && random.chance(0.5);
            const completion = isLost
              ? undefined
              : store.run(session, now(), writtenKeys(op), (txn) => handler(op, txn));
            await sleep(LATENCY);
            if (isUnanswered) return { type: 'info', error: 'timeout' };
            return {
              ...(completion ?? fail('aborted')),
              ...(hasTokens && op.session === undefined && { session: sessions.push(session) - 1 }),
            };
          },
          async close() {},
        };
      },
    }),
  };
  const workloadParameters =
    { sql: { predicates: 0 }, set: { reads: 0.5 }, 'long-fork': { groups: 1, 'group-size': 8 } }[workload] ??
    {};
  const spec = {
    workload,
    workloadParameters,
    nodes: 3,
    concurrency: 6,
    rate: 200,
    timeLimit,
    settle: 1e9,
    nemeses: [],
    ...input,
  };
  const { outcome, history } = await runSpec(
    resolveSpec({ ...spec, system: 'store', seed }, { ...registry, systems: { store: system } }),
  );
  const failures = outcome.verdicts.filter(({ valid }) => valid !== true);
  return {
    ...outcome,
    history,
    kinds: [...new Set(failures.flatMap(({ anomalies }) => anomalies.map(({ kind }) => kind)))],
    problems: failures.map(({ anomalies, reason }) => anomalies[0]?.message ?? reason),
    evidence: outcome.verdicts.find(({ checker }) => checker === 'evidence')!,
  };
}
