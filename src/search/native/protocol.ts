// The data that a campaign and its sandboxes exchange about native runs. All of it is plain JSON.

import type { CommandUse } from '../../../checkers/compared-requests/compared-requests.ts';
import type { OpEvent } from '../../../histories/op.ts';
import type { PlainParameters } from '../../core/spec/plain-parameters.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import type { BatchCounts, SeenFailure } from '../../findings/native-summary.ts';
import type { Logs } from '../../store/run-folder.ts';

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

/** The log of a stored run that lists the steps of its native failure. */
export const REQUESTS_LOG = 'requests.txt';

export function noCounts(): BatchCounts {
  return { runs: 0, requests: 0, checks: 0, repeats: 0, cpuTime: 0, shrinkTime: 0 };
}
