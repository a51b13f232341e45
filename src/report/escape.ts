import { escaped, printable, printableLines } from '../../histories/text/printable.ts';

/** The escape sequences with which Momus turns colours and text styles on and off. */
const COLOUR_CODE = String.raw`\u001b\[(?:1|2|4|22|24|31|32|33|36|39)m`;
const COLOUR_SPLITTER = new RegExp(`(${COLOUR_CODE})`);

/** Matches a GitHub workflow command: `::` at the beginning of a line, ignoring spaces and colours. */
const LINE_COMMAND = new RegExp(String.raw`^((?:[^\S\n]|${COLOUR_CODE})*):(?=:)`, 'gm');
/** Commands that GitHub and other CI systems recognize anywhere in a line: `##[error]`, `##vso[`, `##teamcity[`. */
const INLINE_COMMAND = /##(?=\w*\[)/g;

/**
 * Makes untrusted text safe for a terminal, a log or a file: escapes control characters other than line breaks, and
 * anything that a CI system would interpret as a command. Valid JSON stays valid and keeps its value.
 */
export function escapeForOutput(text: string): string {
  return withoutCommands(printableLines(text));
}

/** Like `escapeForOutput`, but keeps Momus's own colour sequences. */
export function escapeKeepingColours(text: string): string {
  return withoutCommands(text.split('\n').map(escapeLine).join('\n'));
}

/** Sanitizes an intended workflow command, so that its content cannot inject another command. */
export function workflowCommand(text: string): string {
  return withoutInlineCommands(printable(text));
}

function withoutCommands(lines: string): string {
  return withoutInlineCommands(lines.replace(LINE_COMMAND, `$1${escaped(':')}`));
}

function withoutInlineCommands(text: string): string {
  return text.replace(INLINE_COMMAND, `#${escaped('#')}`);
}

/** Escapes the control characters in a single line, except Momus's own colour sequences. */
export function escapeLine(text: string): string {
  return text
    .split(COLOUR_SPLITTER)
    .map((part, i) => (i % 2 === 1 ? part : printable(part)))
    .join('');
}
