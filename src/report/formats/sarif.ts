import { createHash } from 'node:crypto';
import { ANOMALIES } from '../../../checkers/glossary/anomalies.ts';
import { printable, printableLines } from '../../../histories/text/printable.ts';
import { own } from '../../core/world/own.ts';
import { blindSpotTexts } from '../blind-spots.ts';
import { cut } from '../layout.ts';
import { countsAsFailure, failureText, type Suite, type SuiteCase } from './suite-case.ts';

const SCHEMA = 'https://json.schemastore.org/sarif-2.1.0.json';

/** The longest rule name that GitHub shows. */
const LONGEST_RULE = 255;

const BLIND_SPOT = 'blind-spot';

/** The definitions of the rules: the anomalies, and the other results that a test can have. */
const DEFINITIONS: Readonly<Record<string, string>> = {
  [BLIND_SPOT]: 'the test passed, but left something unchecked',
  unknown: 'the test has no verdict, because a check did not finish or the run proves too little',
  crash: 'the run ended with an error before it had a verdict',
  'no-longer-fails': 'a saved test that is expected to fail has passed',
  'broken-spec': 'the file is not a valid spec',
  'broken-program': 'the system under test could not be loaded or started',
  ...ANOMALIES,
};

const ADVICE = "The alert's message has the details, and the command that replays the run if it was stored.";

/**
 * The failures and blind spots of a suite as SARIF 2.1.0 (OASIS 2020), which code scanning reads. `version` is Momus's own.
 * GitHub opens an alert for every result, whatever its baseline state and suppressions, so known findings are only a property of the run.
 */
export function sarif({ cases }: Suite, version: string): string {
  const reported = [...cases.filter(countsAsFailure), ...cases.flatMap(blindSpotsOf)];
  const knownFindings = cases.flatMap((testCase) =>
    testCase.finding === undefined || countsAsFailure(testCase)
      ? []
      : [{ id: testCase.finding.id, isSeen: testCase.state === 'known', message: failureText(testCase) }],
  );
  const kinds = [...new Set(reported.map(ruleOf))];
  const log = {
    $schema: SCHEMA,
    version: '2.1.0',
    runs: [
      {
        tool: {
          driver: {
            name: 'Momus',
            semanticVersion: version,
            rules: kinds.map(descriptorOf),
          },
        },
        // Mark the invocation as unsuccessful if a case was stopped, so that its missing findings are not mistaken for a fix.
        invocations: [{ executionSuccessful: !cases.some(({ state }) => state === 'stopped') }],
        results: reported.map((testCase) => resultOf(testCase, kinds)),
        ...(knownFindings.length > 0 && { properties: { knownFindings } }),
      },
    ],
  };
  return `${JSON.stringify(log, null, 2)}\n`;
}

function descriptorOf(rule: string) {
  const definition = own(DEFINITIONS, rule) ?? 'a failure that the test or a custom checker has named';
  const description = messageText(`${definition[0]!.toUpperCase()}${definition.slice(1)}.`);
  return {
    id: rule,
    shortDescription: { text: messageText(rule.replaceAll('-', ' ')) },
    fullDescription: { text: description },
    help: { text: `${description} ${ADVICE}` },
  };
}

/** Turns the blind spots of a case into one extra case, which is reported as a note. */
function blindSpotsOf(testCase: SuiteCase): SuiteCase[] {
  const { file, name, blindSpots, seconds } = testCase;
  if (blindSpots === undefined) return [];
  return [
    {
      file,
      name,
      state: 'passed',
      kind: BLIND_SPOT,
      found: blindSpotTexts(testCase).join('\n'),
      explanation: '',
      seconds,
    },
  ];
}

function resultOf(testCase: SuiteCase, kinds: readonly string[]) {
  const { state, column, finding, name, source = [] } = testCase;
  const { file, line } = source[0] ?? testCase;
  const related = source.slice(1);
  const rule = ruleOf(testCase);
  const identity = finding?.id ?? [testCase.file, name ?? [], rule].flat().join(':');
  // GitHub's upload action hashes the line of a region, and warns if our fingerprint differs. It skips a result about a whole file.
  const region = line === undefined ? undefined : { startLine: line, startColumn: column };
  // GitHub shows a related location only if the message links to its ID.
  const links = related.map((place, i) => `[${linkText(`${place.file}:${place.line}`)}](${i + 1})`);
  const footer = links.length === 0 ? '' : `\n\nRelated lines: ${links.join(', ')}`;
  return {
    ruleId: rule,
    ruleIndex: kinds.indexOf(rule),
    level: state === 'passed' ? 'note' : state === 'unknown' ? 'warning' : 'error',
    message: { text: messageText(failureText(testCase)) + footer },
    locations: [{ physicalLocation: { artifactLocation: { uri: uriOf(file) }, region } }],
    ...(related.length > 0 && {
      relatedLocations: related.map((place, i) => ({
        id: i + 1,
        physicalLocation: { artifactLocation: { uri: uriOf(place.file) }, region: { startLine: place.line } },
      })),
    }),
    // GitHub identifies an alert by `primaryLocationLineHash` alone. By default that is a hash of the line, which all findings of a campaign share.
    partialFingerprints: {
      [finding === undefined ? 'momus/v1' : 'momusFinding/v1']: identity,
      primaryLocationLineHash: `${createHash('sha256').update(identity).digest('hex').slice(0, 16)}:1`,
    },
    baselineState: finding?.baseline,
  };
}

function ruleOf({ kind }: SuiteCase): string {
  return cut(kind, LONGEST_RULE);
}

/** Escapes what SARIF interprets in a plain message: `{0}` is a placeholder (§3.11.5), and `[text](address)` a link (§3.11.6). */
function messageText(text: string): string {
  return printableLines(text)
    .replace(/[{}]/g, '$&$&')
    .replace(/(\\*)\]\(/g, '$1$1\\](');
}

/** Escapes the text of a link, in which brackets and backslashes are special too. */
function linkText(text: string): string {
  return printable(text)
    .replace(/[{}]/g, '$&$&')
    .replace(/[\\[\]]/g, '\\$&');
}

/** Encodes a path as a URI reference. A relative path stays relative, so that it resolves within the repository. */
function uriOf(file: string): string {
  return file
    .replace(/\p{Surrogate}/gu, '\ufffd')
    .replaceAll('\\', '/')
    .split('/')
    .map(encodeURIComponent)
    .join('/');
}
