import type { NodeId } from '../../core/faults/fault.ts';
import type { Nanos } from '../../core/world/nanos.ts';

/** Work for a moment of a run: a command, or an expression for the Node program of a host. Plain data. */
export interface PastTask {
  /** Default: the only host. */
  readonly host?: NodeId | undefined;
  /** Default: a shell; for the nodes of an algorithm, which have none, their state. */
  readonly command?: readonly [program: string, ...args: string[]] | undefined;
  /** True: as many as are typed. */
  readonly expression?: string | true | undefined;
}

/** A message of the run. The first and the question for input are answered. */
export type FromPast =
  /** The moment is reached; the run goes on once this is answered. */
  | { readonly what: 'reached' }
  /** Says what is not as one would expect. */
  | { readonly what: 'note'; readonly text: string }
  | { readonly what: 'output'; readonly stream: 'stdout' | 'stderr'; readonly text: string }
  /** Somebody waits for more input: text, or null at its end. */
  | { readonly what: 'input'; readonly host: NodeId; readonly now: Nanos }
  /** It can't be done at all. */
  | { readonly what: 'refused'; readonly why: string }
  | ({ readonly what: 'ended' } & PastEnd);

export interface PastEnd {
  /** Null: all nodes. */
  readonly host: NodeId | null;
  readonly exitCode: number;
  /** Virtual time that has passed since the moment. */
  readonly took: Nanos;
}
