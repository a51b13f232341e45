import type { AnomalyName } from '../glossary/anomalies.ts';
import type { Operation } from '../history/operations.ts';
import type { Words } from '../history/phrase.ts';
import type { Message } from './logs.ts';

/** Reports a violated property, with the operations that prove it, the messages involved, and its explanation. */
export type Report = (
  kind: AnomalyName,
  proof: readonly Operation[],
  about: readonly Message[],
  words: () => Words,
) => void;
