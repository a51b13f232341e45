import type { BlindSpotName } from '../../../../checkers/glossary/blind-spots.ts';
import type { Completion, Invocation } from '../../world/client.ts';
import type { Note } from '../run/recording.ts';
import type { ErrorSource } from '../tools/backend.ts';

/** A message of a real program to its test. `operation`: a name that no other operation has on its host. */
export type Message =
  | { readonly operation: string; readonly asked: Invocation }
  | { readonly operation: string; readonly ended: Completion }
  | LedgerMessage
  | Note;

/** An entry for the ledger. `raised` and `withdrawn` identify an error among those of its host. */
export type LedgerMessage =
  | { readonly raised: string; readonly error: unknown; readonly source: ErrorSource }
  | { readonly withdrawn: string }
  | { readonly blindSpot: string; readonly name: BlindSpotName }
  | { readonly unanswered: string; readonly why: string };

/** Marks the lines of a program's standard error that are messages, if it imports `momus/test` of release 0.2. */
export const MARK = '\u0002momus ';
