// The first releases stored specs without a version of the semantics. Users write specs without one too.

import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { printNotice } from '../../runtime/notice.ts';
import { FIRST_SEMANTICS, NEWEST_SEMANTICS } from '../../world/semantics.ts';
import type { SpecInput } from '../schema.ts';
import { specVersion } from './format.ts';

/** Settings that every release has written into each spec, and further settings that it has written for each system. */
const ALWAYS_STORED = ['system', 'workload', 'seed', 'timeLimit', 'world'];
const STORED_FOR_SYSTEMS = ['bugs', 'nodes', 'nemeses', 'concurrency', 'rate', 'model', 'beyondModel'];

/** Settings that only Momus writes. */
const ONLY_STORED = ['anomalies', 'recorded', 'looks'];

const warned = new Set<string>();

/**
 * Gives the first semantics to a spec that an early release has stored. A handwritten spec is returned unchanged, and gets the newest.
 * If the file could be either, it keeps replaying as a stored run, with a warning.
 */
export function withStoredSemantics(
  spec: SpecInput,
  file: string,
  text: string,
  warn = printNotice,
): SpecInput {
  if (spec.semantics !== undefined) return spec;
  const has = (name: string) => name in spec;
  const isComplete = ALWAYS_STORED.every(has) && spec.world !== 'auto';
  const isMarked = ONLY_STORED.some(has);
  const isInStore = existsSync(join(dirname(file), 'history.jsonl'));
  const isStored = isComplete && (isMarked || isInStore || specVersion(text) !== undefined);
  const mayBeFunctionTest = /\.[cm]?[jt]sx?$/.test(spec.system ?? '') && !STORED_FOR_SYSTEMS.some(has);
  const mayBeStored = isMarked || (isComplete && (mayBeFunctionTest || STORED_FOR_SYSTEMS.every(has)));
  if (!isStored && !mayBeStored) return spec;
  if (!isStored && !warned.has(file)) {
    warned.add(file);
    warn(
      `${file} has no "semantics" and looks like a spec from an early release, so it defaults to version ${FIRST_SEMANTICS}; add "semantics: ${NEWEST_SEMANTICS}" for the current behaviour, or "semantics: ${FIRST_SEMANTICS}" to keep the old one`,
    );
  }
  return { ...spec, semantics: FIRST_SEMANTICS };
}
