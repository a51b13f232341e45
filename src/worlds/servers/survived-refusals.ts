import { type Nanos, SECOND } from '../../core/world/nanos.ts';

/** Time that a runtime may need for an orderly exit after its error message; a JVM takes 300 ms. */
export const ORDERLY_EXIT_WINDOW: Nanos = SECOND;

/**
 * How a program has survived a refusal. `worked`: it went on to serve clients, or exited successfully. `lived`: it only kept running, so it
 * may have been retrying the call.
 */
export type Survival = 'worked' | 'lived';

/** The refusals that the programs of a run have survived, on any node. The key names the program and the feature. */
export type Survivals = Map<string, Survival>;

const SURVIVALS = new WeakMap<object, Survivals>();

/** Returns the survivals of a run, given an object that all its hosts share. */
export function survivalsOf(run: object): Survivals {
  const survivals = SURVIVALS.get(run) ?? new Map();
  SURVIVALS.set(run, survivals);
  return survivals;
}

/** Watches one process after its refusals, and records those that it survives. */
export class SurvivalWatch {
  private readonly survivals: Survivals;
  /** The process's first attempt at each feature that the program has not yet worked without. */
  private readonly pending = new Map<string, { readonly time: Nanos; readonly thread: number | undefined }>();
  /** The key in `survivals` of each refused feature. */
  private readonly keys = new Map<string, string>();

  constructor(survivals: Survivals) {
    this.survivals = survivals;
  }

  onRefusal(program: string, feature: string, time: Nanos, thread?: number): void {
    const key = `${program}\0${feature}`;
    this.onActivity(time);
    this.keys.set(feature, key);
    if (!this.pending.has(key) && this.survivals.get(key) !== 'worked')
      this.pending.set(key, { time, thread });
  }

  /** Records that the process is still running. */
  onActivity(now: Nanos): void {
    for (const [key, { time }] of this.pending)
      if (now - time > ORDERLY_EXIT_WINDOW && !this.survivals.has(key)) this.survivals.set(key, 'lived');
  }

  /** Records that a thread listens or accepts. Another thread's recent refusal may still end the process. */
  onServing(now: Nanos, servingThread?: number): void {
    for (const [key, { time, thread = servingThread }] of this.pending) {
      if (thread !== servingThread && now - time <= ORDERLY_EXIT_WINDOW) continue;
      this.survivals.set(key, 'worked');
      this.pending.delete(key);
    }
  }

  /** Records an exit with code 0. */
  onSuccess(): void {
    for (const key of this.pending.keys()) this.survivals.set(key, 'worked');
  }

  /** How this process, or another process of its program, has survived the refusal of a feature. */
  survivalOf(feature: string): Survival | undefined {
    return this.survivals.get(this.keys.get(feature) ?? '');
  }
}
