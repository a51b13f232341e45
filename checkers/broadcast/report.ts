import type { AnomalyName } from '../glossary/anomalies.ts';
import type { Operation } from '../history/operations.ts';
import type { Words } from '../history/phrase.ts';
import type { Message } from './logs.ts';

/** Reports a violated property, given the counterexample's operations, the messages involved, and a lazy explanation. */
export type Report = (
  kind: AnomalyName,
  counterexample: readonly Operation[],
  messages: readonly Message[],
  explain: () => Words,
) => void;
