import type { Checker } from '../../../../checkers/checker.ts';
import type { BlindSpotName } from '../../../../checkers/glossary/blind-spots.ts';
import type { UnsyncedFate } from '../../faults/fault.ts';
import type { Trick } from '../../faults/sabotage/saboteur.ts';
import type { Completion, Invocation } from '../../world/client.ts';
import type { CommandEnd } from '../../world/command-end.ts';
import type { ComposeOptions } from './test-tools.ts';

/** Receives an error's text, or null. */
export type Done = (error: string | null) => void;

/** A nemesis as a test writes it, with the hosts at which it is aimed; or all `but` some. */
export type AimedNemesis = readonly [
  text: string,
  hosts: readonly string[] | { readonly but: readonly string[] },
];

/** How to run the test templates of a compose project. */
export interface TemplatePlan {
  /** Undefined: the seed chooses a template. */
  readonly name: string | undefined;
  /** How long drivers start and faults are injected. */
  readonly ms: number;
  readonly nemeses: readonly AimedNemesis[];
}

/** The result of a checker that did not pass. */
export interface CheckFailure {
  readonly message: string;
  /** False if the checker could not decide. */
  readonly isViolation: boolean;
}

/**
 * Where an error was seen: in the function of a tool; by a tool that takes it for the effect of a fault (`ignored`); at its creation, before any `catch` (`caught`); by an `uncaughtException` handler; or
 * uncaught in a child process, a worker thread, or a child process of the test itself (`command`).
 */
export type ErrorSource =
  | 'record'
  | 'always'
  | 'clients'
  | 'ignored'
  | 'caught'
  | 'handler'
  | 'process'
  | 'thread'
  | 'command';

/** The crashes of hosts in a search of crash points, as functions of the test on those hosts notice them. */
export interface Crashes {
  /** How often faults have ended the programs of a host. */
  killsOf(host: string): number;
  /** Defined while a host is down after an early crash: the error of a call to it, or null if the call returns nothing. */
  outageOf(host: string): { readonly error: string | null } | undefined;
  onSleep(host: string): void;
}

/**
 * Serves the tools that one process of a test calls. It may belong to another realm than that process, so it takes and returns plain values, and
 * calls back instead of making promises, which would never settle in a simulated process.
 */
export interface Backend {
  /** Draws a number in [0, 1) from the test's own stream, or from the one with this name. */
  random(stream?: string): number;
  /** From now on `where` says for which host the code of this process acts; undefined: for its own. `cutOff` returns a test of whether that host has crashed since the code began. */
  setWhere(where: () => string | undefined, cutOff?: () => (() => boolean) | undefined): void;
  /** How often faults have ended the programs of a host. Absent where a kill cannot cut off the functions on that host from its files. */
  readonly killsOf?: ((host: string) => number) | undefined;
  /** Present in a search of crash points. */
  readonly crashes?: Crashes;
  /** Begins a function that acts for a program on a host; `killed` is called when that is killed. Returns what ends it. */
  visit(host: string, killed: () => void): () => void;
  addressOf(host: string): string;
  /** Gives a host a folder as its root, seen from that of the test; returns why it can't have it, or null. */
  setRoot(host: string, folder: string, kept: readonly string[]): string | null;
  /** Explains why no fault can hit this host: there is none of this name, or nothing was started there; null: one can. */
  mistakeIn(host: string, has: 'name' | 'program'): string | null;
  outputOf(host: string): string;
  start(host: string, program: string, args: readonly string[], env: object, done: Done): void;
  /** Runs a program to its end. */
  execute(
    host: string,
    program: string,
    args: readonly string[],
    env: object,
    done: (end: CommandEnd) => void,
  ): void;
  /** Starts the services of compose files; `done` gets their names. */
  compose(
    files: readonly string[],
    options: ComposeOptions,
    done: (error: string | null, services: readonly string[]) => void,
  ): void;
  /** Runs a test template of the services that `compose` has started. */
  playTemplates(plan: TemplatePlan, done: Done): void;
  kill(host: string, done: Done): void;
  restart(host: string, done: Done): void;
  /** Calls back when others can count on the programs of a host. */
  ready(host: string, done: Done): void;
  pause(host: string, done: Done): void;
  resume(host: string, done: Done): void;
  /** A `fate` of null depends on the seed. */
  losePower(host: string, fate: UnsyncedFate | null, done: Done): void;
  cut(host: string, other: string | undefined, way: 'in' | 'out' | undefined, done: Done): void;
  heal(host: string | undefined, other: string | undefined, done: Done): void;
  reset(host: string, other: string | undefined, done: Done): void;
  faults(plan: readonly AimedNemesis[], ms: number, done: Done): void;
  /** Records the beginning of an operation, and returns its number. */
  begin(asked: Invocation): number;
  end(operation: number, ended: Completion): void;
  /** How a mutation test changes an operation that has just begun; null: not at all. */
  trickFor(operation: number): Trick | null;
  /** Records an event that the code reports, with its line if `place` was made there. */
  note(f: string, value: object, place?: Error): void;
  /** Runs a checker on the history so far; null if it passed. */
  check(checker: Checker): CheckFailure | null;
  /** Enters an error into the ledger unless it is ordinary at its source. Returns whether it is a violation. */
  raise(error: unknown, source: ErrorSource): boolean;
  /** Removes an error from the ledger that is reported in another way, or retried. */
  withdraw(error: unknown): void;
  /** Records that the function of an invariant threw, or gave no answer in time. */
  unanswered(invariant: string, error: string): void;
  blindSpot(name: BlindSpotName, description: string): void;
  /** Records that an invariant was evaluated. */
  verified(): void;
  /** Ends the run with a usage error, which the test cannot catch. */
  misuse(error: Error): void;
}
