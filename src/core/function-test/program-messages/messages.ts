import type { NodeAssertion, Observed } from '../../../../checkers/any-run/node-assertions.ts';
import type { BlindSpotName } from '../../../../checkers/glossary/blind-spots.ts';
import type { Completion, Invocation } from '../../world/client.ts';
import type { Note } from '../run/recording.ts';
import type { ErrorSource } from '../tools/backend.ts';

/** A message from a real program to its test. `operation` is an ID that is unique on the program's host. */
export type Message =
  | { readonly operation: string; readonly asked: Invocation }
  | { readonly operation: string; readonly ended: Completion }
  | LedgerMessage
  | AssertionMessage
  | Note;

/** An observation for an assertion across nodes. Without a value, it only declares the assertion. */
export interface AssertionMessage extends Pick<Observed, 'key' | 'value' | 'program'> {
  readonly assertion: NodeAssertion;
}

/** An entry for the ledger. `raised` and `withdrawn` hold an error ID that is unique on the host. */
export type LedgerMessage =
  | { readonly raised: string; readonly error: unknown; readonly source: ErrorSource }
  | { readonly withdrawn: string }
  | { readonly blindSpot: string; readonly name: BlindSpotName }
  | { readonly unanswered: string; readonly why: string };
