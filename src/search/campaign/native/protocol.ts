// The data that a campaign and its sandboxes exchange about native runs. All of it is plain JSON.

import type { CommandUse } from '../../../../checkers/compared-requests/compared-requests.ts';
import type { OpEvent } from '../../../../histories/op.ts';
import type { PlainParameters } from '../../../core/spec/plain-parameters.ts';
import type { TestSpec } from '../../../core/spec/test-spec.ts';
import type { Logs } from '../../../store/run-folder.ts';

/** A failure that the campaign has shrunk already. */
export interface SeenFailure {
  /** Identifies its symptom. */
  readonly key: string;
  /** The commands of its requests, in order. */
  readonly commands: readonly string[];
  /** Set if it was not shrunk completely, so that it may not need all of these commands. */
  readonly isPartial?: boolean | undefined;
}

/** The settings of a batch of native runs. */
export interface NativeOptions {
  /** The parameters of the test, to which each run adds its own settings. */
  readonly parameters: PlainParameters;
  /** Set if the runs add no settings. */
  readonly keepsConfig?: true | undefined;
  readonly seen: readonly SeenFailure[];
}

/** The request to a sandbox. */
export interface BatchRequest extends NativeOptions {
  readonly spec: TestSpec;
  /** The longest time for shrinking a failure, in ms. */
  readonly shrinkTime: number;
}

/** The work of a batch. */
export interface BatchCounts {
  runs: number;
  requests: number;
  /** Comparisons of contents and of responses. */
  checks: number;
  /** The runs that ended at a failure which the campaign had seen before. */
  repeats: number;
  /** The CPU time of the runs with their servers, and that of shrinking, in ms. */
  cpuTime: number;
  shrinkTime: number;
}

/** A native run that has failed. */
export interface NativeFailure extends SeenFailure {
  /** A script that repeats it in virtual time. */
  readonly spec: TestSpec;
  readonly events: readonly OpEvent[];
  readonly logs?: Logs | undefined;
  /** The steps in the syntax of the server's own tools. */
  readonly text: string;
  /** Set for an error or a timeout that is no violation by itself. A run in virtual time may show its cause. */
  readonly doubt?: string | undefined;
}

export interface BatchResult {
  readonly counts: BatchCounts;
  readonly commands: CommandUse;
  readonly doubts: readonly string[];
  readonly failure?: NativeFailure | undefined;
}

/** A message from a sandbox. `progress` has the result so far, in case the batch is stopped while it shrinks a failure. */
export type SandboxMessage =
  | { readonly type: 'progress' | 'result'; readonly result: BatchResult }
  | { readonly type: 'unavailable'; readonly reason: string };

/** The part of a campaign's index line that describes a batch. */
export interface NativeSummary {
  readonly counts: BatchCounts;
  /** Why the servers cannot run natively. The line then describes a run in virtual time. */
  readonly unavailable?: string | undefined;
  readonly failure?: SeenFailure | undefined;
  /** Why the failure was not reproduced in virtual time, if it was not. The stored history is then the native one. */
  readonly notReproduced?: string | undefined;
}

/** The log of a stored run that lists the steps of its native failure. */
export const REQUESTS_LOG = 'requests.txt';

export function noCounts(): BatchCounts {
  return { runs: 0, requests: 0, checks: 0, repeats: 0, cpuTime: 0, shrinkTime: 0 };
}
