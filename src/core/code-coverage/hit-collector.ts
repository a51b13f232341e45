import { readFileSync } from 'node:fs';
import { temporaryDirectory } from '../runtime/temporary-directory.ts';
import { HitLog, type LoadedProgram, tableFile } from './hit-log.ts';
import { withMeasurement } from './measurement.ts';
import type { UnmeasuredProgram } from './report.ts';

/** The code that has run for the first time in a batch of runs. Plain JSON data. */
export interface CodeHits {
  /** The programs that no earlier batch has reported, each build once with its `ProgramTable`, as gzipped JSON in Base64. */
  readonly loaded: readonly (LoadedProgram & { readonly table?: string | undefined })[];
  readonly unmeasured: readonly UnmeasuredProgram[];
  /** The counters of each program, and the seed, as text, of the run that hit them. */
  readonly hits: readonly {
    readonly key: string;
    readonly seed: string;
    readonly counters: readonly number[];
  }[];
}

/** Owns a measurement, and collects what the processes of its runs write to the log. */
export class HitCollector implements Disposable {
  private readonly directory = temporaryDirectory('momus-coverage-');
  private readonly log = new HitLog(this.directory.path);
  private readonly labelOfWriter = new Map<string, string>();
  /** By batch, and then by program and seed. */
  private readonly hits = new Map<string, Map<string, { key: string; seed: string; counters: number[] }>>();
  private readonly seen = new Set<string>();
  private readonly loaded: CodeHits['loaded'][number][] = [];
  private readonly unmeasured: UnmeasuredProgram[] = [];
  private readonly active = new Set<string>();
  private batches = 0;
  private isDisposed = false;

  /**
   * Measures the runs that `perform` starts. Several batches may be active at once. Returns its result, and a function that takes
   * what is new, if anything. The hits of a batch that are not taken go to the next, without their seeds.
   */
  async measure<T>(perform: () => Promise<T>): Promise<readonly [T, takeHits: () => CodeHits | undefined]> {
    const batch = String(++this.batches);
    this.active.add(batch);
    try {
      const result = await withMeasurement({ directory: this.directory.path, run: batch }, perform);
      this.read();
      return [result, () => this.take(batch)];
    } finally {
      this.active.delete(batch);
      if (this.isDisposed) this[Symbol.dispose]();
    }
  }

  /** Removes the directory once the active batches have ended. */
  [Symbol.dispose](): void {
    this.isDisposed = true;
    if (this.active.size === 0) this.directory.remove();
  }

  private read(): void {
    for (const entry of this.log.readNew()) {
      if ('run' in entry) this.labelOfWriter.set(entry.writer, entry.run);
      else if ('counters' in entry) this.countersOf(entry.writer, entry.key).push(...entry.counters);
      else if (!this.isNew(JSON.stringify({ ...entry, writer: undefined }))) continue;
      else if ('unmeasured' in entry) this.unmeasured.push(entry.unmeasured);
      else {
        const file = tableFile(this.directory.path, entry.loaded.key);
        this.loaded.push({
          ...entry.loaded,
          ...(this.isNew(file) && { table: readFileSync(file, 'base64') }),
        });
      }
    }
  }

  private take(batch: string): CodeHits | undefined {
    const ended = [...this.hits].filter(([other]) => !this.active.has(other));
    for (const [other] of ended) this.hits.delete(other);
    const hits = ended.flatMap(([other, all]) =>
      [...all.values()].map((hit) => (other === batch ? hit : { ...hit, seed: '' })),
    );
    const code = { loaded: this.loaded.splice(0), unmeasured: this.unmeasured.splice(0), hits };
    return Object.values(code).some(({ length }) => length > 0) ? code : undefined;
  }

  private countersOf(writer: string, key: string): number[] {
    const [batch, ...rest] = this.labelOfWriter.get(writer)!.split(' ');
    const seed = rest.join(' ');
    return this.hits
      .getOrInsertComputed(batch!, () => new Map())
      .getOrInsertComputed(`${key} ${seed}`, () => ({ key, seed, counters: [] })).counters;
  }

  private isNew(id: string): boolean {
    return this.seen.size < this.seen.add(id).size;
  }
}
