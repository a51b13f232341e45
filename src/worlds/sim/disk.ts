import { type DiskPolicy, flipBit, HEALTHY_DISK, survivors, tornPart } from '../../core/faults/disk.ts';
import { DURABILITY, type Durability } from '../../core/faults/durability.ts';
import type { Corruption, UnsyncedFate } from '../../core/faults/fault.ts';
import { writeBytes } from '../../core/faults/file-bytes.ts';
import { invariant } from '../../core/faults/invariant.ts';
import { rollBack, rollsBack } from '../../core/faults/sabotage/disk-sabotage.ts';
import { corrupt, type Damage, matchesFile, type Victim } from '../../core/faults/storage/corruption.ts';
import type { CrashStates } from '../../core/faults/storage/crash-states.ts';
import {
  abridge,
  type DiskEvent,
  type DiskObservers,
  type FileRanges,
  mergeFiles,
} from '../../core/faults/storage/disk-event.ts';
import { DiskSpace } from '../../core/faults/storage/disk-space.ts';
import type { Spares } from '../../core/faults/storage/file-pattern.ts';
import { type PowerLoss, UnsyncedChanges } from '../../core/faults/unsynced-changes.ts';
import { type Disk, DiskError } from '../../core/world/node-program.ts';
import type { RandomStream } from '../../core/world/random.ts';
import { type DiskSync, DiskSyncs } from './disk-syncs.ts';
import type { MachineDisk } from './machine.ts';
import { type RandomSource, singleStreamSource } from './random-source.ts';
import { type Change, type Files, fits, perform, replayOn, TextBytes, TextWrite } from './text-files.ts';

/** A sync in progress, with the actor's tag. */
export interface Sync extends DiskSync {
  readonly tag: string;
  /** Changes are numbered from 0. The sync makes all changes with a number below `upTo` durable. */
  readonly upTo: number;
  /** The sequence number of this sync on its disk, from 1. */
  readonly number: number;
  fails: boolean;
}

/**
 * An actor's disk: the files that the actor sees (the cache), the durable files (the platter), and the changes between them. There
 * are no directories, and a sync covers all files. Files are JavaScript strings, whose concatenation copies nothing, so the cost of
 * an append does not depend on the file's length.
 */
export class SimDisk implements MachineDisk {
  readonly observers: DiskObservers = new Set();
  private currentPolicy: DiskPolicy = HEALTHY_DISK;
  private cache: Files = new Map();
  private platter: Files = new Map();
  private unsynced: Change[] = [];
  /** The number of changes that are durable or lost, which is also the number of the first change in `unsynced`. */
  private settled = 0;
  /** Changes below this number were covered by a sync that the disk only pretended to perform (`DiskPolicy.sabotage`). */
  private ignoredUpTo = 0;
  /** Changes below this number were made before the disk was sabotaged, so a rollback must not undo them. */
  private firstSabotaged = 0;
  /** Syncs up to this sequence number must fail, because an earlier failed sync has discarded their data. */
  private failedSyncs = 0;
  /** The latest durable change. */
  private lastDurable: Change | undefined;
  private readonly unreadable = new Set<string>();
  private readonly random: RandomStream;
  private readonly syncQueue: DiskSyncs;
  private readonly rules: Durability;
  private readonly space: DiskSpace<string>;

  /** `randomSource` supplies the random numbers for syncs. */
  constructor(
    random: RandomStream,
    randomSource: RandomSource = singleStreamSource(random),
    rules: Durability = DURABILITY.ext4,
  ) {
    this.random = random;
    this.syncQueue = new DiskSyncs(randomSource);
    this.rules = rules;
    this.space = new DiskSpace(this.rules.space, random);
  }

  get policy(): DiskPolicy {
    return this.currentPolicy;
  }

  set policy(policy: DiskPolicy) {
    this.currentPolicy = policy;
    this.space.setFull(policy.full);
  }

  get syncs(): number {
    return this.syncQueue.count;
  }

  /** Creates the `Disk` of an actor's context. Every call except `sync` completes immediately. */
  forActor(sync: (tag: string) => void): Disk {
    return {
      read: (file) => this.read(file),
      list: () => this.list(),
      append: (file, data) => this.change({ do: 'append', file, data }),
      write: (file, data) => this.change({ do: 'write', file, data }),
      rename: (from, to) => this.change({ do: 'rename', file: from, to }),
      remove: (file) => this.change({ do: 'remove', file }),
      sync,
    };
  }

  read(file: string): string | null {
    if (this.unreadable.has(file)) throw new DiskError('EIO', `reading ${file} failed`);
    return this.cache.get(file) ?? null;
  }

  list(): string[] {
    return [...this.cache.keys()].sort();
  }

  change(change: Change): void {
    const writes = change.do === 'append' || change.do === 'write';
    if (!writes && !this.cache.has(change.file)) throw new DiskError('ENOENT', `no file ${change.file}`);
    if (this.policy.full && !fits(change, this.cache, this.space))
      throw new DiskError('ENOSPC', `no space left for ${change.file}`);
    if (writes && this.policy.eio > 0 && this.random.chance(this.policy.eio))
      throw new DiskError('EIO', `writing ${change.file} failed`);
    perform(this.cache, change);
    this.unsynced.push(change);
    if (this.policy.sabotage === undefined) this.firstSabotaged = this.settled + this.unsynced.length;
    if (this.unreadable.size > 0) this.updateUnreadable(change);
    if (this.observers.size > 0) this.notify(this.eventOf(change));
  }

  /** Starts a sync. The caller must call `finishSync` at the time `done`. */
  beginSync(tag: string, now: number): Sync {
    // The fields are copied one by one, because an object spread would cost as much as the rest of a sync.
    const { done, fails, era } = this.syncQueue.begin(this.policy, now);
    const sync = {
      tag,
      upTo: this.settled + this.unsynced.length,
      number: this.syncQueue.count,
      done,
      fails,
      era,
    };
    if (this.observers.size > 0) this.notify({ call: 'sync', file: this.syncedFile(sync) });
    return sync;
  }

  /**
   * Makes the changes that a sync covers durable. Returns false if the power failed first. If the sync fails and the actor gets the error at
   * once (`isReported`), all unsynced changes are discarded, as on Btrfs: another sync does not bring them back.
   */
  finishSync(sync: Sync, isReported = true): boolean {
    if (this.syncQueue.isLost(sync)) return false;
    const changeCount = this.settled + this.unsynced.length;
    invariant(sync.upTo <= changeCount, 'a sync covers only changes that were made', sync.upTo, changeCount);
    const { sabotage } = this.policy;
    const file = this.observers.size > 0 ? this.syncedFile(sync) : null;
    if (sync.number <= this.failedSyncs) sync.fails = true;
    else if (sync.fails) {
      if (isReported && sabotage === undefined) this.discardUnsynced();
    } else if (sabotage !== undefined) {
      this.ignoredUpTo = sync.upTo;
      sabotage.onIgnored();
    } else if (sync.upTo > this.settled) this.makeDurable(sync.upTo - this.settled);
    if (file !== null) this.notify({ call: 'synced', file, failed: sync.fails });
    return true;
  }

  unsyncedData(): FileRanges[] {
    const files = this.unsynced.map((change): FileRanges => {
      const { file } = change;
      if (change.do === 'rename') return { file: change.to, ranges: [] };
      const from = change.do === 'append' ? (this.platter.get(file)?.length ?? 0) : 0;
      return { file, ranges: change.do === 'remove' ? [] : [[from, this.cache.get(file)?.length ?? 0]] };
    });
    return mergeFiles(files);
  }

  crashStates(): CrashStates {
    if (this.unsynced.length === 0) return { digests: [String(this.settled)], isComplete: true };
    const { digests, isComplete } = this.model().model.crashStates();
    // State 0 is the platter alone, so its digest must not depend on the unsynced changes.
    return { digests: digests.map((digest, i) => `${this.settled}${i === 0 ? '' : digest}`), isComplete };
  }

  losePower(fate: UnsyncedFate, state?: number, spares?: Spares): PowerLoss {
    const isOrdered = (fate !== 'subset' && state === undefined) || this.policy.sabotage !== undefined;
    const outcome = isOrdered || this.unsynced.length === 0 ? this.keepPrefix(fate) : this.keepSubset(state);
    for (const file of spares ? [...this.platter.keys(), ...this.cache.keys()].filter(spares) : []) {
      const text = this.cache.get(file);
      if (text === undefined) this.platter.delete(file);
      else this.platter.set(file, text);
    }
    const lost = this.revert();
    this.syncQueue.losePower();
    return lost.length === 0 ? outcome : { ...outcome, lost: abridge(lost) };
  }

  /** Flips a bit of synced data in a matching file, keeping the text valid. Returns null if no file matches. */
  flipBit(pattern: string): Damage | null {
    const files = this.filesMatching(pattern);
    if (files.length === 0) return null;
    const [file, text] = this.random.pick(files);
    const at = this.random.int(text.length);
    this.replace(file, flipBit(text, at, this.random));
    this.notify({ call: 'lost', file, ranges: [[at, at + 1]] });
    return { file, at, ranges: [[at, at + 1]] };
  }

  corrupt(how: Corruption, pattern: string): Damage | null {
    this.makeDurable(this.unsynced.length);
    const { lastDurable: latest } = this;
    const contents = new Map<string, TextBytes>();
    const victims = this.filesMatching(pattern).map(([file, text]): Victim => {
      const appended =
        latest?.do === 'append' && latest.file === file && text.endsWith(latest.data) ? latest.data : '';
      const bytes = new TextBytes(text.slice(0, text.length - appended.length));
      const write = writeBytes(bytes, Buffer.from(appended), bytes.size);
      contents.set(file, bytes);
      return {
        file,
        open: () => bytes,
        recentWrites: () => (appended === '' ? [] : [write]),
        markUnreadable: () => this.unreadable.add(file),
      };
    });
    const damage = corrupt(how, victims, this.random);
    if (damage === null) return null;
    this.replace(damage.file, contents.get(damage.file)!.text);
    this.notify({ call: 'lost', file: damage.file, ranges: damage.ranges });
    return damage;
  }

  /** Nothing to evict: a failed sync has already discarded its data from the cache. */
  maybeEvict(): FileRanges[] {
    return [];
  }

  private keepPrefix(fate: UnsyncedFate): PowerLoss {
    const unsynced = this.unsynced.length;
    const { sabotage } = this.policy;
    const { whole, torn } = rollsBack(sabotage)
      ? rollBack(sabotage, unsynced, Math.max(0, this.firstSabotaged - this.settled))
      : survivors(fate, unsynced, this.random);
    invariant(whole >= 0 && whole <= unsynced, 'a power loss keeps a prefix of the changes', whole, unsynced);
    if (sabotage?.kind === 'ignore-fsync') sabotage.onLoss(this.ignoredUpTo - this.settled - whole);
    for (const change of this.unsynced.slice(0, whole)) perform(this.platter, change);
    const next = this.unsynced[whole];
    const tears = torn && next !== undefined && (next.do === 'append' || next.do === 'write');
    if (tears) perform(this.platter, { ...next, data: tornPart(next.data, this.random) });
    return { unsynced, kept: whole, torn: tears };
  }

  private keepSubset(state: number | undefined): PowerLoss {
    const { model, files } = this.model();
    const { unsynced, kept, torn } = model.losePower('subset', this.random, { state });
    this.platter = files();
    return { unsynced, kept, torn };
  }

  /** Returns the shared disk model with the unsynced changes, and a function that reads its files. */
  private model(): { readonly model: UnsyncedChanges<TextBytes>; files(): Files } {
    const rulesWithoutTimers = { ...this.rules, journalEvery: Infinity, dataAfter: Infinity };
    const model = new UnsyncedChanges<TextBytes>({ rules: rulesWithoutTimers, nameOf: () => '' });
    return { model, files: replayOn(model, this.platter, this.unsynced) };
  }

  private discardUnsynced(): void {
    this.failedSyncs = this.syncQueue.count;
    this.revert();
  }

  /** Resets the cache to the durable files. Returns the character ranges that each file loses. */
  private revert(): FileRanges[] {
    const names = new Set(
      this.unsynced.flatMap((change) => (change.do === 'rename' ? [change.file, change.to] : change.file)),
    );
    const lost = [...names].sort().flatMap((file): FileRanges[] => {
      const [cached, durable] = [this.cache.get(file), this.platter.get(file)];
      if (cached === durable) return [];
      let from = 0;
      while (from < (cached?.length ?? 0) && cached![from] === durable?.[from]) from++;
      return [{ file, ranges: from < (cached?.length ?? 0) ? [[from, cached!.length]] : [] }];
    });
    this.cache = new Map(this.platter);
    this.settled += this.unsynced.length;
    this.unsynced = [];
    for (const lostFile of lost) this.notify({ call: 'lost', ...lostFile });
    return lost;
  }

  private makeDurable(count: number): void {
    for (const change of this.unsynced.splice(0, count)) {
      perform(this.platter, change);
      this.lastDurable = change;
    }
    this.settled += count;
    invariant(
      this.unsynced.length > 0 || this.cache.size === this.platter.size,
      'a synced disk has as many durable files as cached files',
      this.platter.size,
      this.cache.size,
    );
  }

  private filesMatching(pattern: string): [file: string, text: string][] {
    return [...this.platter]
      .filter(([file, text]) => matchesFile(file, pattern) && text.length > 0)
      .sort(([a], [b]) => (a < b ? -1 : 1));
  }

  /** Changes the durable content of a file. */
  private replace(file: string, damaged: string): void {
    const [text, cached] = [this.platter.get(file)!, this.cache.get(file)];
    this.platter.set(file, damaged);
    if (cached?.startsWith(text)) this.cache.set(file, damaged + cached.slice(text.length));
  }

  /** Updates the set of unreadable files: the mark follows a rename, and is cleared when the file is rewritten or removed. */
  private updateUnreadable(change: Change): void {
    if (change.do === 'append') return;
    const wasUnreadable = this.unreadable.delete(change.file);
    if (change.do === 'rename') this.unreadable[wasUnreadable ? 'add' : 'delete'](change.to);
  }

  private notify(event: DiskEvent): void {
    for (const observer of this.observers) observer(event);
  }

  private eventOf(change: Change): DiskEvent {
    const { file } = change;
    if (change.do === 'rename') return { call: 'rename', file, to: change.to };
    if (change.do === 'remove') return { call: 'remove', file };
    return new TextWrite(file, this.cache.get(file)!.length - change.data.length, change.data);
  }

  /** The file name for a sync's events. A sync covers the whole disk, so this is the file of its latest change, or else the sync's tag. */
  private syncedFile({ upTo, tag }: Sync): string {
    const change = this.unsynced[upTo - this.settled - 1];
    return change === undefined ? tag : change.do === 'rename' ? change.to : change.file;
  }
}
