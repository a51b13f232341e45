import type { NodeId } from '../../../core/faults/fault.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { DiskError, NodeContext, NodeProgram, RequestId } from '../../../core/world/node-program.ts';
import type { Message as PaxosMessage } from '../shared/multi-paxos/messages.ts';
import { shownValue } from '../shared/state-machine-data.ts';
import type { GroupContext } from './context.ts';
import { GroupProgram } from './group.ts';
import { groupContext } from './group-context.ts';
import type { GroupMessage, Message, Query, Reply } from './messages.ts';
import { groupOf } from './messages.ts';
import type { Settings } from './settings.ts';
import { type TrueTime, trueTime } from './truetime.ts';

/** A snapshot read at timestamp `at`, which waits until this node's replicas have caught up to it. */
interface SnapshotRead {
  readonly request: RequestId;
  readonly keys: readonly string[] | null;
  readonly at: Nanos;
  readonly since: Nanos;
  /** The groups that have not confirmed that their state is durable. Null while the read waits for safe time. */
  unconfirmed: Set<number> | null;
}

/** A read is dropped after this time, because its client has moved to another node. */
const READ_TIMEOUT: Nanos = 3_000_000_000;
const READS_TIMER = 'reads';

export interface SpannerOptions {
  readonly settings: Settings;
  readonly bugs: ReadonlySet<string>;
  readonly initialValues: ReadonlyMap<string, unknown>;
}

/** A server with a replica of every group. */
export class SpannerNode implements NodeProgram<Message, Query> {
  private readonly context: NodeContext<Message>;
  private readonly options: SpannerOptions;
  private readonly time: TrueTime;
  private readonly groups: readonly GroupProgram[];
  private readonly reads = new Map<number, SnapshotRead>();
  private readCount = 0;
  private readonly formattedLists = new WeakMap<object, unknown>();
  private cachedState: { readonly version: string; readonly state: Readonly<Record<string, unknown>> } = {
    version: '',
    state: {},
  };

  constructor(context: NodeContext<Message>, options: SpannerOptions) {
    const { settings, bugs, initialValues } = options;
    this.context = context;
    this.options = options;
    // The bug: with too small an epsilon, commit wait is too short and reads can be stale.
    this.time = trueTime(context, bugs.has('epsilon-understated') ? settings.epsilon / 10 : settings.epsilon);
    const surroundings: GroupContext = {
      settings,
      bugs,
      time: this.time,
      initialValues,
      deliver: (message) => this.deliver(context.id, message),
      applied: () => this.serveReads(),
    };
    const numbers = Array.from({ length: settings.groups }, (_, group) => group);
    this.groups = numbers.map((group) => {
      const groupValues = new Map(
        [...initialValues].filter(([key]) => groupOf(key, settings.groups) === group),
      );
      return new GroupProgram(groupContext(context, group), group, {
        ...surroundings,
        initialValues: groupValues,
      });
    });
  }

  onStart(): void {
    for (const group of this.groups) group.onStart();
    this.context.setTimer(READS_TIMER, this.options.settings.resend);
  }

  onMessage(from: NodeId, { group, message }: Message): void {
    this.groups[group]!.onMessage(from, message as PaxosMessage);
  }

  onRequest(request: RequestId, query: Query): void {
    if (query.type === 'snapshot') this.beginRead(request, query.keys);
    else if (query.type === 'commit') this.groups[query.parts[0]!.group]!.onTransaction(request, query);
    else this.groups[query.group]!.onTransaction(request, query);
  }

  /** Timer names and sync tags are prefixed with their group's number. */
  onTimer(name: string): void {
    if (name === READS_TIMER) {
      this.context.setTimer(READS_TIMER, this.options.settings.resend);
      this.requestSafeTime();
      return;
    }
    const slash = name.indexOf('/');
    this.groups[Number(name.slice(0, slash))]!.onTimer(name.slice(slash + 1));
  }

  onSynced(tag: string, error?: DiskError): void {
    const slash = tag.indexOf('/');
    this.groups[Number(tag.slice(0, slash))]!.onSynced(tag.slice(slash + 1), error);
  }

  leads(): boolean {
    return this.groups.some((group) => group.leads());
  }

  /** The groups that this node leads and the latest value of each key. Returns the same object until either changes. */
  state() {
    const { groups } = this;
    const led = groups.filter((group) => group.leads()).map(({ group }) => group);
    const version = [led, ...groups.map(({ replica }) => replica.last)].join(' ');
    if (version === this.cachedState.version) return this.cachedState.state;
    const data = groups.flatMap(({ replica }) =>
      replica.keys().map((key) => [key, this.formatValue(replica.read(key))]),
    );
    const state = { leadsGroups: led.join(' '), ...Object.fromEntries(data) };
    this.cachedState = { version, state };
    return state;
  }

  /** Formats a value for reports. Lists are immutable, so each is formatted only once. */
  private formatValue(value: unknown): unknown {
    if (typeof value !== 'object' || value === null) return value;
    const text = this.formattedLists.get(value) ?? shownValue(value);
    this.formattedLists.set(value, text);
    return text;
  }

  private deliver(from: NodeId, message: GroupMessage): void {
    if (message.type !== 'shown') {
      this.groups[message.group]!.onMessage(from, message);
      return;
    }
    const read = this.reads.get(message.read);
    if (read?.unconfirmed?.delete(message.group) !== true || read.unconfirmed.size > 0) return;
    this.reads.delete(message.read);
    this.context.reply(read.request, { type: 'values', values: this.valuesOf(read) } satisfies Reply);
  }

  /** Starts a read-only transaction at TT.now().latest, which no completed commit's timestamp exceeds (§4.2.2). */
  private beginRead(request: RequestId, keys: readonly string[] | null): void {
    const at = this.time.latest();
    const since = this.context.monotonic();
    this.reads.set(++this.readCount, { request, keys, at, since, unconfirmed: null });
    this.serveReads();
    this.requestSafeTime();
  }

  /** Asks the leaders of lagging groups to advance their safe time to the timestamps of the pending reads. */
  private requestSafeTime(): void {
    const now = this.context.monotonic();
    for (const [id, { at, since }] of this.reads) {
      if (now - since > READ_TIMEOUT) this.reads.delete(id);
      else
        for (const group of this.groups)
          if (group.replica.last < at) group.sendToLeader({ type: 'advance', group: group.group, ts: at });
    }
  }

  private serveReads(): void {
    for (const [id, read] of this.reads) {
      // Until the safe time reaches the read's timestamp, earlier writes may still be on their way here (§4.1.3).
      const safe = this.groups.every(({ replica }) => replica.isSafe(read.at));
      if (read.unconfirmed !== null || !(safe || this.options.bugs.has('ignores-safe-time'))) continue;
      read.unconfirmed = new Set(this.groups.map(({ group }) => group));
      for (const group of this.groups) group.sendToSelf({ type: 'shown', group: group.group, read: id });
    }
  }

  private valuesOf({ keys, at }: SnapshotRead): (readonly [string, unknown])[] {
    const all = keys ?? this.groups.flatMap(({ replica }) => replica.keys());
    const { groups } = this.options.settings;
    return all.map((key) => [key, this.groups[groupOf(key, groups)]!.replica.read(key, at)]);
  }
}
