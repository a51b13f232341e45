import type { DiskPolicy } from '../disk.ts';
import type { DiskSabotage } from './disk-sabotage.ts';
import {
  ALL_HOSTS,
  isDiskSabotage,
  type Sabotage,
  type SabotageEffect,
  type SabotageLog,
} from './sabotage.ts';

/** The disk of each machine, by machine name. */
export type Disks = ReadonlyMap<string, { readonly disk: { policy: DiskPolicy } }>;

/** How to sabotage one operation. This object may be passed to another realm, so `result` is JSON text. */
export type SabotageAction =
  | { readonly does: 'twice'; onRepeated(): void }
  /** Without `result` the operation returns its argument. */
  | { readonly does: 'skip'; readonly result: string | undefined };

interface Operation {
  readonly f: string;
  readonly value: unknown;
  readonly key?: unknown;
}

/** Calls 1, 2, 3, 6, 9 ... of an operation are sabotaged, so short tests are hit and long tests still make progress. */
const STRIDE = 3;

/**
 * Applies the sabotage of one run, and logs its effects. Sabotage is mutation testing: it simulates a bug, such as a skipped operation
 * or an ignored sync. A correct system survives a fault, but a good test must fail under sabotage.
 *
 * This class uses no random numbers, so a run is unchanged until the first effect.
 */
export class Saboteur {
  private readonly sabotage: Sabotage;
  private readonly now: () => number;
  private readonly hosts = new Set<string>();
  private readonly ready = new Set<string>();
  private readonly effects: SabotageEffect[] = [];
  /** Counts the sabotaged operations and the ignored disk calls, whether or not they led to an effect. */
  private attempts = 0;
  private calls = 0;
  /** The target operation's last real result for each key and argument, as JSON. */
  private readonly results = new Map<string, string>();

  constructor(sabotage: Sabotage, now: () => number) {
    this.sabotage = sabotage;
    this.now = now;
  }

  get log(): SabotageLog {
    return { hosts: [...this.hosts], effects: this.effects, attempts: this.attempts };
  }

  /**
   * Called when a host starts a program. Only `empty-data` begins before the host is ready; the other kinds wait,
   * because losing part of the setup would merely prevent the program from starting.
   */
  onStarting(host: string, disks: Disks | undefined): void {
    this.hosts.add(host);
    if (this.sabotage.kind === 'empty-data' || this.ready.has(host)) this.attach(host, disks);
  }

  onReady(host: string, disks: Disks | undefined): void {
    this.ready.add(host);
    this.onStarting(host, disks);
  }

  /** Called when a test function runs on behalf of a host, and so may use its files. */
  onHostCall(host: string, disks: Disks | undefined): void {
    if (!this.hosts.has(host)) this.attach(host, disks);
  }

  private attach(host: string, disks: Disks | undefined): void {
    const { kind, target } = this.sabotage;
    const disk = disks?.get(host)?.disk;
    if (disk === undefined || !isDiskSabotage(kind) || (target !== host && target !== ALL_HOSTS)) return;
    const sabotage: DiskSabotage = {
      kind,
      onIgnored: () => void this.attempts++,
      onLoss: (count) => void (count > 0 && this.effects.push({ at: this.now(), host, count })),
    };
    disk.policy = { ...disk.policy, sabotage };
  }

  /** Decides how to sabotage an operation that begins now. Returns null to leave it alone. */
  sabotageActionFor(operation: Operation): SabotageAction | null {
    const { kind, target, result } = this.sabotage;
    if (operation.f !== target || isDiskSabotage(kind) || kind === 'observe') return null;
    const previous = kind === 'stale' ? this.results.get(resultKey(operation)) : undefined;
    if (kind === 'stale' && previous === undefined) return null;
    if (kind === 'skip' && readsInTransaction(operation.value)) return null;
    if (++this.calls > STRIDE && this.calls % STRIDE !== 0) return null;
    this.attempts++;
    const noteEffect = () => void this.effects.push({ at: this.now(), count: 1 });
    if (kind === 'twice') return { does: 'twice', onRepeated: noteEffect };
    noteEffect();
    return { does: 'skip', result: previous ?? result };
  }

  /** Remembers the result of a successful operation. The operation and the result must be plain data. */
  onResult(operation: Operation, result: unknown): void {
    const { kind, target } = this.sabotage;
    if (kind === 'stale' && operation.f === target)
      this.results.set(resultKey(operation), JSON.stringify(result ?? null));
  }
}

function resultKey({ key, value }: Operation): string {
  return JSON.stringify([key ?? null, value ?? null]);
}

/** Whether a value is a transaction with a read, `["r", key, value]`. */
export function readsInTransaction(value: unknown): boolean {
  return (
    Array.isArray(value) &&
    value.some((micro) => Array.isArray(micro) && ['r', 'read', 'poll'].includes(micro[0]))
  );
}
