import type { Attempt } from '../shared/server-client.ts';
import type { Completion, Invocation } from '../toolkit.ts';
import type { Document } from './bson.ts';
import { DATABASE } from './collections.ts';
import type { Run } from './commands.ts';
import type { Settings } from './parameters.ts';
import type { Session } from './session.ts';
import { insert, readAll, readKey, update, upsert } from './statements.ts';

type MicroOperation = readonly [f: 'r' | 'append', key: unknown, value: unknown];

interface Transfer {
  readonly from: number;
  readonly to: number;
  readonly amount: number;
}

type Concerns = Pick<Settings, 'write-concern' | 'read-concern' | 'txn-read-concern'>;

const OK: Completion = { type: 'ok' };

/** The operation conflicted with a concurrent write, and had no effect. */
const CONFLICT: Completion = { type: 'fail', error: 'conflict' };

/** Translates workload operations into commands on one session. */
export class Operations {
  private readonly session: Session;
  private readonly concerns: Concerns;
  private readonly workload: string;
  private readonly writeConcern: Document;
  /** A cache of the accounts whose creation a majority has acknowledged. */
  private readonly createdAccounts = new Set<number>();

  constructor(session: Session, concerns: Concerns, workload: string) {
    this.session = session;
    this.concerns = concerns;
    this.workload = workload;
    this.writeConcern = { w: concerns['write-concern'] === 'majority' ? 'majority' : 1 };
  }

  async perform({ f, key, value }: Invocation, attempt: Attempt): Promise<Completion> {
    switch (f) {
      case 'read':
        return this.workload === 'bank' ? this.readBalances(attempt) : this.read(key);
      case 'write':
        return (await this.write(upsert(key, { $set: { value } }), attempt)) ? OK : CONFLICT;
      case 'cas':
        return this.compareAndSet(key, value as readonly [unknown, unknown], attempt);
      case 'add':
        return (await this.write(insert(value, value), attempt)) ? OK : CONFLICT;
      case 'txn':
        return this.transact(value as readonly MicroOperation[], attempt);
      case 'transfer':
        return this.transfer(value as Transfer, attempt);
      default:
        throw new Error(`MongoDB does not serve ${f}`);
    }
  }

  /** Reads the register `key`, or the whole set if there is no key. */
  private async read(key: unknown): Promise<Completion> {
    const { run } = this.session;
    const options = { readConcern: { level: this.concerns['read-concern'] } };
    if (key !== undefined) return { type: 'ok', value: await readKey(run, key, options) };
    return { type: 'ok', value: (await readAll(run, options)).map(({ _id }) => _id) };
  }

  private write(command: Document, attempt: Attempt): Promise<boolean> {
    return this.session.write(DATABASE, { ...command, writeConcern: this.writeConcern }, attempt);
  }

  private async compareAndSet(
    key: unknown,
    [from, to]: readonly [from: unknown, to: unknown],
    attempt: Attempt,
  ): Promise<Completion> {
    const command = from === null ? insert(key, to) : update(key, { $set: { value: to } }, { value: from });
    if (await this.write(command, attempt)) return OK;
    return (await this.currentValue(key)) === from ? CONFLICT : { type: 'fail', error: 'mismatch' };
  }

  /**
   * Reads a register linearizably, to confirm that a failed compare-and-set was a real mismatch. An update that matched
   * nothing does not prove a mismatch, because a deposed primary acknowledges it even with `w: majority`.
   */
  private currentValue(key: unknown): Promise<unknown> {
    return readKey(this.session.run, key, { readConcern: { level: 'linearizable' } });
  }

  private transact(operations: readonly MicroOperation[], attempt: Attempt): Promise<Completion> {
    const body = async (run: Run): Promise<Completion> => {
      const results: MicroOperation[] = [];
      for (const [f, key, value] of operations) {
        if (f === 'append') await run(DATABASE, upsert(key, { $push: { value } }));
        results.push([f, key, f === 'r' ? ((await readKey(run, key)) ?? []) : value]);
      }
      return { type: 'ok', value: results };
    };
    const isReadOnly = operations.every(([f]) => f === 'r');
    const readConcern = this.concerns['txn-read-concern'];
    return this.session.transact({ readConcern, writeConcern: this.writeConcern, isReadOnly, body }, attempt);
  }

  /** Moves money with two atomic updates, which keep the total at every read concern. */
  private async transfer({ from, to, amount }: Transfer, attempt: Attempt): Promise<Completion> {
    if (!(await this.openAccount(to))) return CONFLICT;
    const body = async (run: Run): Promise<Completion> => {
      const debit = update(from, { $inc: { value: -amount } }, { value: { $gte: amount } });
      if (Number((await run(DATABASE, debit)).n) === 0) return { type: 'fail', error: 'insufficient' };
      // The account exists, so the result is not checked. If the update matches nothing, money is lost and the checker
      // reports it.
      await run(DATABASE, update(to, { $inc: { value: amount } }));
      return OK;
    };
    const readConcern = this.concerns['txn-read-concern'];
    const { writeConcern } = this;
    return this.session.transact({ readConcern, writeConcern, isReadOnly: false, body }, attempt);
  }

  /**
   * Creates an empty account unless it exists. This changes no balance, so it does not mark the transfer's attempt:
   * after an error here, the transfer has definitely failed.
   */
  private async openAccount(account: number): Promise<boolean> {
    if (this.createdAccounts.has(account)) return true;
    const command = { ...upsert(account, { $setOnInsert: { value: 0 } }), writeConcern: { w: 'majority' } };
    const exists = await this.session.write(DATABASE, command, { changes: false });
    if (exists) this.createdAccounts.add(account);
    return exists;
  }

  /** Always reads at `snapshot`, the only read concern that is consistent across shards. */
  private readBalances(attempt: Attempt): Promise<Completion> {
    const body = async (run: Run): Promise<Completion> => {
      const balances: Record<string, number> = {};
      // Add up duplicates, so that an account that is returned twice shows up as a wrong total.
      for (const { _id, value } of await readAll(run))
        balances[String(_id)] = (balances[String(_id)] ?? 0) + Number(value);
      return { type: 'ok', value: balances };
    };
    const { writeConcern } = this;
    return this.session.transact({ readConcern: 'snapshot', writeConcern, isReadOnly: true, body }, attempt);
  }
}
