import { blindSpotTexts } from '../blind-spots.ts';
import { sanitizeName } from '../layout.ts';
import { type CaseState, countOf, failureText, nameOf, type Suite, type SuiteCase } from './suite-case.ts';
import { xmlText } from './xml.ts';

/** The JUnit element for each state other than passed. JUnit has no `unknown`, so it is an error rather than a pass. */
const ELEMENTS: Readonly<Partial<Record<CaseState, string>>> = {
  failed: 'failure',
  unknown: 'error',
  crashed: 'error',
  refused: 'error',
  stopped: 'skipped',
  known: 'skipped',
};

/** Formats a suite as JUnit XML, in the dialect that Jenkins and GitLab read. */
export function junit(suite: Suite): string {
  const seconds = suite.cases.reduce((sum, testCase) => sum + testCase.seconds, 0);
  const errors = countOf(suite, 'unknown') + countOf(suite, 'crashed') + countOf(suite, 'refused');
  const totals = {
    name: suite.name,
    tests: suite.cases.length,
    failures: countOf(suite, 'failed'),
    errors,
    skipped: countOf(suite, 'stopped') + countOf(suite, 'known'),
    time: seconds.toFixed(3),
  };
  const { skipped, ...rootTotals } = totals;
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites${attributes({ ...rootTotals, name: 'momus' })}>`,
    `  <testsuite${attributes(totals)}>`,
    ...suite.cases.map((testCase) => caseElement(suite, testCase)),
    '  </testsuite>',
    '</testsuites>',
    '',
  ].join('\n');
}

function caseElement({ name }: Suite, testCase: SuiteCase): string {
  const { file, state, found, kind, explanation, seconds, remarks = [] } = testCase;
  const element = ELEMENTS[state];
  const open = `    <testcase${attributes({ name: nameOf(testCase), classname: name, file, time: seconds.toFixed(3) })}`;
  const message = sanitizeName(found);
  const resultAttributes = element === 'skipped' ? { message } : { message, type: sanitizeName(kind) };
  const text = explanation === '' ? '' : xmlText(failureText(testCase));
  const lines = [
    ...(testCase.confidence === undefined ? [] : [message]),
    ...blindSpotTexts(testCase).map((spot) => `blind spot: ${spot}`),
    ...remarks,
  ].join('\n');
  const children = [
    ...(element === undefined ? [] : [`<${element}${attributes(resultAttributes)}>${text}</${element}>`]),
    ...(lines === '' ? [] : [`<system-out>${xmlText(lines)}</system-out>`]),
  ];
  if (children.length === 0) return `${open}/>`;
  return `${open}>${children.map((child) => `\n      ${child}`).join('')}\n    </testcase>`;
}

function attributes(values: Readonly<Record<string, string | number>>): string {
  return Object.entries(values)
    .map(([name, value]) => ` ${name}="${xmlText(String(value)).replaceAll('\n', '&#10;')}"`)
    .join('');
}
