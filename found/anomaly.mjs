// Matches the records of `momus test --json` against the `anomaly` field of a case. CONTRIBUTING.md describes the field.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const EVIDENCE = ['message', 'assertion', 'output'];

/** Kinds that any broken test can produce, for example because a program is missing. */
const GENERIC_KINDS = ['failed', 'crashed', 'blind-spot', 'unavailable', 'no-progress'];

const MAX_DESCRIPTION = 300;

/** Throws unless `recorded` is an anomaly, or a list of alternative anomalies, that can identify a bug. */
export function checkAnomaly(recorded) {
  const alternatives = [recorded].flat();
  if (alternatives.length === 0 || !alternatives.every((anomaly) => isText(anomaly?.kind)))
    throw new Error('package.json needs an "anomaly" with a "kind"; see found/CONTRIBUTING.md');
  for (const { kind, ...evidence } of alternatives) {
    for (const [field, value] of Object.entries(evidence)) {
      if (!EVIDENCE.includes(field)) throw new Error(`unknown field "anomaly.${field}"`);
      if (!isText(value)) throw new Error(`"anomaly.${field}" must be a non-empty string`);
      if (field !== 'assertion' && patternOf(value).test(''))
        throw new Error(`"anomaly.${field}" must not match an empty text`);
    }
    if (GENERIC_KINDS.includes(kind) && Object.keys(evidence).length === 0)
      throw new Error(`an anomaly of kind "${kind}" also needs one of ${EVIDENCE.join(', ')}`);
  }
}

/** Returns whether a run failed with the recorded anomaly. `directory` holds the source files of the case. */
export function showsAnomaly(run, recorded, directory) {
  if (run.valid !== false) return false;
  const output = Object.values(run.output ?? {}).flat();
  return [recorded].flat().some((expected) =>
    anomaliesOf(run).some(({ kind, message, stack = [] }) => {
      const lines = [message, ...stack];
      return (
        kind === expected.kind &&
        matches(expected.message, lines) &&
        matches(expected.output, output) &&
        (expected.assertion === undefined ||
          sourceLines(lines, directory).some((line) => line.includes(expected.assertion)))
      );
    }),
  );
}

/** Describes a recorded anomaly in one line. */
export function describeAnomaly(recorded) {
  const describe = ({ kind, ...evidence }) =>
    [kind, ...Object.entries(evidence).map(([field, value]) => `${field} \`${value}\``)].join(', ');
  return [recorded].flat().map(describe).join('; or ');
}

/** Describes the result of a run in one line. */
export function describeRun(run) {
  const text = resultOf(run).replace(/\s+/g, ' ');
  return text.length > MAX_DESCRIPTION ? `${text.slice(0, MAX_DESCRIPTION)}...` : text;
}

function resultOf(run) {
  if (run.valid === true) return 'passed';
  if (run.valid === undefined) return `no verdict (${run.error ?? run.state})`;
  if (run.valid === 'unknown')
    return `unknown (${run.reason ?? run.verdicts?.find(({ reason }) => reason)?.reason ?? 'no reason given'})`;
  return anomaliesOf(run)
    .map(({ kind, message, stack = [] }) => `${kind}: ${[message, ...stack].join(' ')}`)
    .join('; ');
}

function anomaliesOf({ verdicts = [] }) {
  return verdicts.filter(({ valid }) => valid === false).flatMap(({ anomalies }) => anomalies);
}

function matches(pattern, lines) {
  return pattern === undefined || patternOf(pattern).test(lines.join('\n'));
}

function patternOf(source) {
  return new RegExp(source, 'm');
}

/** Reads the lines of the case's own files that a message or stack trace points to. */
function sourceLines(lines, directory) {
  return [...lines.join('\n').matchAll(/([\w.-]+\.mjs):(\d+)/g)]
    .filter(([, file]) => existsSync(join(directory, file)))
    .map(([, file, line]) => readFileSync(join(directory, file), 'utf8').split('\n')[line - 1] ?? '');
}

function isText(value) {
  return typeof value === 'string' && value.trim() !== '';
}
