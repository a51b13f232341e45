import {
  DIAGNOSIS,
  diagnosisText,
  type Simulation,
  UNSUPPORTED_API,
} from '../../../histories/recorded-texts.ts';
import { MILLISECOND, type Nanos } from '../../core/world/nanos.ts';
import type { Observation } from '../../core/world/world.ts';
import { ORDERLY_EXIT_WINDOW, type SurvivalWatch } from './survived-refusals.ts';

/** A program that ends this soon after an error has not recovered from it. */
const IMMEDIATE_EXIT_WINDOW: Nanos = 50 * MILLISECOND;

/** Maximum number of system calls needed to report an error and exit. */
const CALLS_TO_EXIT = 100;

/** Number of characters of output that are searched for an error message. */
const MAX_OUTPUT = 20_000;

/** A point in the life of a process. */
export interface Progress {
  readonly time: Nanos;
  /** Number of system calls so far, excluding those that only print. Absent if they are not counted. */
  readonly calls?: number;
}

/** An attempt to use a feature that Momus does not support. */
export interface UnsupportedUse {
  /** The feature, such as `msgget` or `socket family 17`. */
  readonly what: string;
  /** False if programs usually probe for it and have a fallback. */
  readonly isEssential: boolean;
  /** Tests whether output reports the error that the program got. */
  isReportedIn(output: string): boolean;
  /** The thread that made the attempt. */
  readonly thread?: number;
}

/** The last burst of a program's output. */
export class FinalOutput {
  private chunks: { readonly time: Nanos; readonly text: string }[] = [];
  private length = 0;

  add(text: string, time: Nanos): void {
    const { chunks } = this;
    chunks.push({ time, text });
    this.length += text.length;
    while (chunks.length > 1 && (this.length > MAX_OUTPUT || chunks[0]!.time < time - IMMEDIATE_EXIT_WINDOW))
      this.length -= chunks.shift()!.text.length;
  }

  since(time: Nanos): string {
    return this.chunks.map((chunk) => (chunk.time < time ? '' : chunk.text)).join('');
  }
}

/**
 * Decides whether a process died because it needed a feature that Momus does not support. Many programs probe for
 * features and then continue without them, and their later crashes are real bugs. An attempt is therefore blamed only
 * if the process made no progress afterwards, and either exited immediately or printed that error in its last output. A refusal that
 * the program has survived elsewhere in the run is not blamed.
 */
export class UnsupportedUses {
  /** The latest attempt for each feature, oldest first. */
  private readonly uses = new Map<string, UnsupportedUse & Progress>();
  /** Features whose absence the process has already survived. */
  private readonly tolerated = new Set<string>();

  get isEmpty(): boolean {
    return this.uses.size === 0;
  }

  add(use: UnsupportedUse, at: Progress): void {
    const previous = this.uses.get(use.what);
    if (previous !== undefined && at.time - previous.time > IMMEDIATE_EXIT_WINDOW)
      this.tolerated.add(use.what);
    this.uses.delete(use.what);
    this.uses.set(use.what, { ...use, ...at });
  }

  /** Records that a thread continued its work, for example by listening for clients, so its earlier attempts were not fatal. */
  tolerate(thread?: number): void {
    for (const use of this.uses.values()) {
      if (use.thread !== thread) continue;
      this.tolerated.add(use.what);
      this.uses.delete(use.what);
    }
  }

  /**
   * Returns the missing feature that caused the process to fail, or null. `isOrderly` means that it called `exit`, as
   * opposed to crashing with a signal.
   */
  causeOfDeath(
    end: Progress,
    output: FinalOutput,
    isOrderly: boolean,
    watch: SurvivalWatch | null,
  ): string | null {
    const latestFirst = [...this.uses.values()].reverse().filter((use) => {
      const survival = watch?.survivalOf(use.what);
      // A program that gives up after retries says so in its last line.
      if (survival === 'lived') return use.isReportedIn(output.since(use.time).trimEnd().split('\n').at(-1)!);
      return survival === undefined;
    });
    const reported = latestFirst.filter(
      (use) =>
        end.time - use.time <= (isOrderly ? ORDERLY_EXIT_WINDOW : IMMEDIATE_EXIT_WINDOW) &&
        use.isReportedIn(output.since(use.time)),
    );
    const sudden = latestFirst.filter(({ what, isEssential, time, calls = 0 }) => {
      // After an essential feature fails, a program may clean up before it exits. For other features, the very next
      // system call must be the exit.
      const maxCalls = isEssential && !this.tolerated.has(what) ? CALLS_TO_EXIT : 1;
      return end.time - time <= IMMEDIATE_EXIT_WINDOW && (end.calls ?? CALLS_TO_EXIT) - calls <= maxCalls;
    });
    const suspects = [...reported, ...sudden];
    return (suspects.find(({ isEssential }) => isEssential) ?? suspects[0])?.what ?? null;
  }
}

const PREFIX = 'momus: ';
const TRAILING_DIAGNOSIS = new RegExp(`${PREFIX}(${DIAGNOSIS.source})\\n$`);

/** The line that Momus appends to the output of a program that died of an unsupported feature. */
export function diagnosisLine(feature: string, where: Simulation): string {
  return `${PREFIX}${diagnosisText({ feature, where })}\n`;
}

/** Returns the diagnosis at the end of this output, if any. */
export function diagnosisIn(output: string): string | undefined {
  return TRAILING_DIAGNOSIS.exec(output.slice(-1_000))?.[1];
}

/**
 * Returns the history event for a server or setup command that died of an unsupported feature, if the message of a
 * failed start reports one.
 */
export function unsupportedStartIn(message: string): Observation | undefined {
  const pattern = `^.*?(?:(?<diagnosis>${DIAGNOSIS.source})|(?<exception>\\w*Error: .+ ${UNSUPPORTED_API};.*))`;
  const found = new RegExp(pattern, 'm').exec(message);
  const [line, { diagnosis, exception } = {}] = [found?.[0] ?? '', found?.groups];
  const [, node, process] = /(?<![\w.-])([\w.-]+): (\S+) (?:ended with code|was ended by)/.exec(line) ?? [];
  const source = { ...(node !== undefined && { node }), value: process === undefined ? {} : { process } };
  if (diagnosis !== undefined) {
    // The message continues with the program's last lines, indented.
    const [quoted] = /^.*(?:\n {2}.*)*/.exec(message.slice(found!.index))!;
    const log = quoted.split('\n  ').slice(1);
    return { f: 'process/exit', ...source, value: { ...source.value, log }, error: diagnosis };
  }
  return exception === undefined ? undefined : { f: 'process/crash', ...source, error: exception };
}
