import type { NodeId } from '../../core/faults/fault.ts';
import type { Nanos } from '../../core/world/nanos.ts';

/** The command to run, or the expression to evaluate in a host's Node.js program, at a moment of a run. Plain data. */
export interface PastTask {
  /** Default: the only host. */
  readonly host?: NodeId | undefined;
  /** Default: a shell. Actors have no shell, so their state is printed instead. */
  readonly command?: readonly [program: string, ...args: string[]] | undefined;
  /** True starts a REPL that evaluates each line of input. */
  readonly expression?: string | true | undefined;
}

/** A message from the halted run. The parent responds to `reached` and `input`. */
export type FromPast =
  /** The moment is reached. The run continues once the parent responds. */
  | { readonly what: 'reached' }
  /** A remark for the user, for example that the host is down. */
  | { readonly what: 'note'; readonly text: string }
  | { readonly what: 'output'; readonly stream: 'stdout' | 'stderr'; readonly text: string }
  /** A program waits for input. The response is text, or null at the end of input. */
  | { readonly what: 'input'; readonly host: NodeId; readonly now: Nanos }
  /** The task is not possible. */
  | { readonly what: 'refused'; readonly why: string }
  | ({ readonly what: 'ended' } & PastEnd);

export interface PastEnd {
  /** Null if the task covered all nodes. */
  readonly host: NodeId | null;
  readonly exitCode: number;
  /** Virtual time that has passed since the moment. */
  readonly took: Nanos;
}
