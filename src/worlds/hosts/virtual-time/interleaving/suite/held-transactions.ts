import type { TestOperation, TestSurvey } from '../../../../../core/world/interleaving.ts';
import type { PendingCall } from '../pending-call.ts';

const PROBLEM =
  'the suite holds a transaction across requests and never commits it, so concurrent requests would share that transaction, and their ' +
  'writes would be invisible. Let the application use its own connections, and reset the data with TRUNCATE or DELETE instead of a rollback';

interface Transaction {
  readonly begin: PendingCall;
  end?: PendingCall;
}

/** Finds the operations that run inside a transaction of the suite itself, as with transactional fixtures. */
export class HeldTransactions {
  /** By connection. */
  private readonly open = new Map<object | undefined, Transaction>();
  private readonly ofCalls = new WeakMap<PendingCall, Transaction>();

  onCall(call: PendingCall): void {
    const { channel, transaction: part } = call;
    if (part === undefined || channel === undefined) return;
    const transaction = this.open.get(channel) ?? { begin: call };
    this.ofCalls.set(call, transaction);
    this.open.set(channel, transaction);
    if (part === 'begin' || part === 'inside') return;
    transaction.end = call;
    this.open.delete(channel);
  }

  /** Removes those operations from a survey. If no writing operation remains, the test cannot be searched. */
  excludeFrom(survey: TestSurvey, callsOf: (operation: number) => readonly PendingCall[]): TestSurvey {
    const writes = ({ effect }: PendingCall) => effect !== 'none';
    const held = new Set(
      survey.operations.flatMap(({ number }) => {
        const calls = new Set(callsOf(number));
        const written = [...calls].filter(({ channel }) => channel !== undefined).filter(writes);
        const transactions = written.flatMap((call) => this.ofCalls.get(call) ?? []);
        // A background job's transaction may overlap with an operation that commits its own.
        if (transactions.some(({ end }) => end?.transaction === 'commit')) return [];
        return transactions.filter(({ begin, end }) => !calls.has(begin) && !calls.has(end!));
      }),
    );
    if (held.size === 0) return survey;
    const isInside = ({ number }: TestOperation) =>
      callsOf(number).some((call) => held.has(this.ofCalls.get(call)!));
    const operations = survey.operations.filter((operation) => !isInside(operation));
    if (!operations.some(({ number }) => callsOf(number).some(writes)))
      return { ...survey, obstacle: PROBLEM };
    const example = survey.operations.find(isInside)!.route;
    const skipped = `${survey.operations.length - operations.length} of the requests, such as ${example}: ${PROBLEM}`;
    return { ...survey, operations, skipped: [...(survey.skipped ?? []), skipped] };
  }
}
