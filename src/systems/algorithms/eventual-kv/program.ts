import type { NodeId } from '../../../core/faults/fault.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { DiskError, NodeContext, NodeProgram, RequestId } from '../../../core/world/node-program.ts';
import { OutputCommit } from '../shared/output-commit.ts';
import { readRecords } from '../shared/record-file.ts';
import type { Query } from '../shared/request-client.ts';
import { type Digest, type KeyedVersion, Versions } from '../shared/versions.ts';

export type Message =
  | { readonly type: 'rumor'; readonly version: KeyedVersion }
  /** Versions that the receiver's digest lacked. */
  | { readonly type: 'versions'; readonly versions: readonly KeyedVersion[] }
  /** The sender's digest. The receiver responds with its newer versions, and also with its own digest if `answer` is true. */
  | { readonly type: 'digest'; readonly stamps: Digest; readonly answer: boolean };

export interface EventualOptions {
  readonly bugs: ReadonlySet<string>;
  /** The number of peers that a rumor is forwarded to. */
  readonly fanout: number;
  /** Mean time between anti-entropy rounds, in ns. */
  readonly antiEntropy: Nanos;
}

const FILE = 'versions';

/** A full replica, synchronized by rumor mongering and anti-entropy (Demers et al. 1987, §1.3 and 1.4). */
export class EventualNode implements NodeProgram<Message, Query> {
  private readonly context: NodeContext<Message>;
  private readonly options: EventualOptions;
  private readonly versions = new Versions();
  private readonly output: OutputCommit<Message>;
  /** A hybrid logical clock (Kulkarni et al. 2014, figure 5) in one number: the latest timestamp seen here. */
  private clock = 0;

  constructor(context: NodeContext<Message>, options: EventualOptions) {
    this.context = context;
    this.options = options;
    this.output = new OutputCommit(context, FILE, (message) => this.onMessage(context.id, message));
  }

  onStart(): void {
    for (const version of readRecords<KeyedVersion>(this.context, FILE)) this.mergeVersion(version);
    this.output.restart(this.versions.all());
    this.scheduleAntiEntropy();
  }

  onRequest(request: RequestId, { f, key, value }: Query): void {
    const name = String(key);
    if (f === 'read') {
      this.output.reply(request, { type: 'ok', value: this.versions.get(name).value });
      return;
    }
    const version = { key: name, value, ts: { n: this.nextTimestamp(), writer: this.context.id } };
    this.store(version);
    this.output.reply(request, { type: 'ok' });
    this.spreadRumor(version);
  }

  onMessage(from: NodeId, message: Message): void {
    switch (message.type) {
      case 'rumor':
        // A node does not forward a rumor that it already knew (Demers et al. 1987, §1.4, with feedback and k = 1).
        if (this.store(message.version)) this.spreadRumor(message.version);
        break;
      case 'versions':
        for (const version of message.versions) this.store(version);
        break;
      case 'digest': {
        const versions = this.versions.laterThan(message.stamps);
        if (versions.length > 0) this.output.send(from, { type: 'versions', versions });
        if (message.answer) this.output.send(from, this.digest(false));
        break;
      }
    }
  }

  /** Starts push-pull anti-entropy with a random peer (Demers et al. 1987, §1.3). */
  onTimer(): void {
    this.scheduleAntiEntropy();
    const { peers, random } = this.context;
    if (peers.length > 0) this.output.send(random.pick(peers), this.digest(true));
  }

  onSynced(_tag: string, error?: DiskError): void {
    this.output.onSynced(error);
  }

  /** The timestamp for a new write, later than every timestamp that this replica has seen. */
  private nextTimestamp(): number {
    const wall = this.context.wallClock();
    // The bug: the wall clock may have been set back since the previous write.
    if (this.options.bugs.has('wall-clock')) return wall;
    return Math.max(wall, this.clock + 1);
  }

  private spreadRumor(version: KeyedVersion): void {
    const { peers, random } = this.context;
    for (const peer of random.shuffle(peers).slice(0, this.options.fanout))
      this.output.send(peer, { type: 'rumor', version });
  }

  /** Stores and logs a version if it is later than the current one. Returns true if it was stored. */
  private store(version: KeyedVersion): boolean {
    const isNew = this.mergeVersion(version);
    if (isNew) this.output.record(version);
    return isNew;
  }

  private mergeVersion(version: KeyedVersion): boolean {
    this.clock = Math.max(this.clock, version.ts.n);
    // The bug: preferring local writes makes the merge depend on the replica. The later version must always win.
    const currentIsLocal = this.versions.get(version.key).ts.writer === this.context.id;
    const incomingIsRemote = version.ts.writer !== this.context.id;
    if (this.options.bugs.has('merge-not-commutative') && currentIsLocal && incomingIsRemote) return false;
    return this.versions.keep(version);
  }

  private digest(answer: boolean): Message {
    return { type: 'digest', stamps: this.versions.stamps(), answer };
  }

  private scheduleAntiEntropy(): void {
    // The bug: rumors reach every node only with high probability, not with certainty.
    if (this.options.bugs.has('no-anti-entropy')) return;
    const { antiEntropy } = this.options;
    this.context.setTimer('anti-entropy', antiEntropy / 2 + this.context.random.int(antiEntropy));
  }
}
