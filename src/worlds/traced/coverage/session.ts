import { existsSync, statSync } from 'node:fs';
import { basename } from 'node:path';
import { HitLog, type LogEntry } from '../../../core/code-coverage/hit-log.ts';
import { type ActiveMeasurement, activeMeasurement } from '../../../core/code-coverage/measurement.ts';
import { withElfTables } from '../disk/elf.ts';
import { unlessDamaged } from '../symbols/code-file.ts';
import { debugFileOf } from '../symbols/debug-file.ts';
import { analysedProgram } from './analysis-cache.ts';
import { MeasuredProgram } from './measured-program.ts';
import { isRuntimeLibrary } from './scope.ts';

/** The process that loads a file. */
export interface Loader {
  /** The name by which its program was started. */
  readonly name: string;
  readonly executable: string;
  /** The real root directory of its image, if it has one. */
  readonly root: string | undefined;
}

/** A worker reads the hits of the others after this many of its own. */
const CATCH_UP_INTERVAL = 128;

let latest: Session | undefined;

/** The session of the current run, if it measures coverage. */
export function currentSession(): Session | undefined {
  const measurement = activeMeasurement();
  if (measurement?.directory !== latest?.directory) latest = measurement && new Session(measurement);
  return latest;
}

/** This thread's part in a measurement. It outlasts the runs, so that code which has run once needs no further breakpoint. */
export class Session {
  readonly directory: string;
  private readonly writer: string;
  private readonly log: HitLog;
  /** By the identity of the file. Null if it is not measured. */
  private readonly files = new Map<string, MeasuredProgram | null>();
  private readonly programs = new Map<string, MeasuredProgram>();
  /** The hits of other processes in programs that this thread has not loaded, by key. */
  private readonly early = new Map<string, (readonly number[])[]>();
  private recorded = 0;

  constructor({ directory, writer }: ActiveMeasurement) {
    this.directory = directory;
    this.writer = writer;
    this.log = new HitLog(directory);
  }

  /** Returns null if the file does not count, or has no symbols. */
  programOf(path: string, loader: Loader): MeasuredProgram | null {
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats === undefined || isRuntimeLibrary(path)) return null;
    const { dev, ino, size, ctimeMs } = stats;
    return this.files.getOrInsertComputed(`${dev}:${ino}:${size}:${ctimeMs}`, () => this.load(path, loader));
  }

  append(entry: LogEntry): void {
    this.log.append(this.writer, entry);
  }

  record({ key }: MeasuredProgram, counters: readonly number[]): void {
    this.append({ key, counters });
    if (++this.recorded % CATCH_UP_INTERVAL === 0) this.catchUp();
  }

  /** Learns the hits of the other workers, and of earlier copies of the same snapshot. */
  catchUp(): void {
    for (const entry of this.log.readNew()) {
      if (!('counters' in entry)) continue;
      const program = this.programs.get(entry.key);
      if (program !== undefined) program.count(entry.counters);
      else this.early.getOrInsert(entry.key, []).push(entry.counters);
    }
  }

  private load(path: string, { name, executable, root }: Loader): MeasuredProgram | null {
    const isExecutable = path === executable;
    const isOwn = isExecutable || [name, basename(executable)].some((word) => isNamedAfter(path, word));
    const debugFile = unlessDamaged(null, () => debugFileOf(path, root));
    if (!isOwn && debugFile === null && !hasSymbols(path)) return null;
    const analysed = analysedProgram(path, debugFile, this.directory);
    if (typeof analysed === 'string') {
      if (isExecutable) this.append({ unmeasured: { name, reason: analysed } });
      return null;
    }
    const { key, unit } = analysed;
    // Users build their own libraries with debug information, and do not install them.
    const isLibrary = !isOwn && (unit === 'functions' || isInstalled(path));
    this.append({
      loaded: { key, name: isExecutable ? name : basename(path), path, ...(isLibrary && { isLibrary }) },
    });
    return this.programs.getOrInsertComputed(key, () => {
      const program = new MeasuredProgram(path, analysed);
      for (const counters of this.early.get(key) ?? []) program.count(counters);
      this.early.delete(key);
      return program;
    });
  }
}

/** Whether a library belongs to a program by its name or directory, as `libkv.so` does to `kv-server`. */
function isNamedAfter(path: string, program: string): boolean {
  const [word = ''] = /^[a-z]{2,}/i.exec(program) ?? [];
  const named = (part: string) => word !== '' && part.replace(/^lib/, '').startsWith(word);
  const parts = path.split('/');
  // The directories above `lib` are a prefix, whose libraries may be anybody's.
  return named(parts.at(-1)!) || (parts.includes('lib') && parts.slice(parts.indexOf('lib') + 1).some(named));
}

/** Whether a library is in a directory of the system, or of a prefix with many packages, such as conda's. */
function isInstalled(path: string): boolean {
  const prefix = /^(.*)\/lib(?:64)?\//.exec(path)?.[1];
  if (prefix === undefined) return false;
  return (
    /^$|^\/usr\b|^\/nix\/store\//.test(prefix) ||
    existsSync(`${prefix}/conda-meta`) ||
    existsSync(`${prefix}/share`)
  );
}

function hasSymbols(path: string): boolean {
  const isTable = ({ name }: { name: string }) => name === '.symtab' || name.endsWith('.gopclntab');
  return unlessDamaged(false, () => withElfTables(path, ({ sections }) => sections.some(isTable)) ?? false);
}
