import { parseExactly, stringifyExactly } from '../../../../histories/json/exact-json.ts';
import { didYouMean } from '../../../core/text/did-you-mean.ts';
import { printable } from '../../../core/text/in-quotes.ts';
import type { Completion } from '../../../core/world/client.ts';
import { own } from '../../../core/world/own.ts';
import type { ResultRule, ResultRules } from '../../../core/world/result-rules.ts';
import type { Semantics } from '../../../core/world/semantics.ts';
import { tokenTextOf, withToken } from './session-token.ts';

type Fields = Readonly<Record<string, unknown>>;

/** An operation as a client program receives it. */
export type Request = Fields & { readonly f: string; readonly value: unknown };

export interface Response {
  readonly id: number | undefined;
  readonly completion: Completion;
  readonly fields: Fields;
}

const FIELDS = ['id', 'type', 'value', 'error', 'node', 'session'];
const MAX_NAME = 50;

/** Encodes the operations of one run for its client programs, and decodes and validates their responses. */
export class Protocol {
  private readonly rules: ResultRules;
  private readonly semantics: Semantics;
  /** The large integers in responses. An operation that passes one back, such as a fencing token, has it as a number again. */
  private readonly integers = new Set<string>();
  /** For each function that has a result and has succeeded, whether any response had a `value`. */
  private readonly hasValue = new Map<string, boolean>();

  constructor(rules: ResultRules, semantics: Semantics) {
    this.rules = rules;
    this.semantics = semantics;
  }

  /** The functions whose results have all been omitted so far. */
  get withoutValues(): string[] {
    return [...this.hasValue.keys()].filter((f) => !this.hasValue.get(f));
  }

  format({ session, ...request }: Request): string {
    const { takesText } = this.ruleOf(request);
    const text = takesText ? JSON.stringify(request) : stringifyExactly(request, this.integers);
    return `${withToken(text, session)}\n`;
  }

  /** Parses a line. Returns a description of the problem if the line is not a response. */
  parse(line: string, nodes: readonly string[]): Response | string {
    if (!line.startsWith('{')) return 'that is not a JSON object; write logs to standard error';
    const rounds = this.semantics.lossyOutput || this.rules.roundsIntegers;
    let fields: Fields;
    try {
      fields = rounds ? JSON.parse(line) : (parseExactly(line, this.integers) as Fields);
    } catch {
      return 'that is invalid JSON; write each response as one line, and from one thread at a time';
    }
    // Many JSON libraries write an unset field as null or as an empty string.
    const { id = null, type, value, error, node } = fields;
    if (type === undefined) return 'without the field "type", which must be "ok", "fail" or "info"';
    if (type !== 'ok' && type !== 'fail' && type !== 'info')
      return 'whose "type" is not "ok", "fail" or "info"';
    if (id !== null && typeof id !== 'number') return 'whose "id" is not a number';
    if (node && !nodes.includes(node as string)) return `whose "node" is none of ${nodes.join(', ')}`;
    const completion: Completion = {
      type,
      ...(type === 'ok' && value !== undefined && { value }),
      ...(error ? { error: typeof error === 'string' ? error : JSON.stringify(error) } : {}),
      ...(node ? { node: node as string } : {}),
      ...((fields.session ?? '') !== '' && { session: tokenTextOf(line) }),
    };
    return { id: id ?? undefined, completion, fields };
  }

  /** Describes an unknown or missing field of a response, if it has one. */
  validate({ fields }: Response, request: Request): string | undefined {
    if (this.semantics.uncheckedResponses) return undefined;
    const rule = this.ruleOf(request);
    const problem = misnamedField(fields, request, rule);
    if (problem !== undefined || fields.type !== 'ok' || !expectsResult(request, rule)) return problem;
    const { f } = request;
    this.hasValue.set(f, this.hasValue.get(f) || fields.value !== undefined);
    // Many JSON libraries omit a null.
    if (fields.value !== undefined || rule.result === 'nullable') return undefined;
    return `without the field "value", which must have the result of the ${f}, even if that is 0 or empty`;
  }

  private ruleOf({ f }: Request): ResultRule {
    return own(this.rules.operations, f) ?? { result: 'optional', takesText: false };
  }
}

function expectsResult({ value }: Request, { result }: ResultRule): boolean {
  // A result defaults to the argument, which is right for a transaction that only writes.
  if (result === 'steps') return (value as unknown[][]).some(([step]) => step !== 'w' && step !== 'append');
  return result === 'nullable' || result === 'required';
}

/** Describes an unknown field that may hold the content of a known field. A complete response may have further fields, such as timings. */
function misnamedField(fields: Fields, request: Request, { result }: ResultRule): string | undefined {
  const { type, value, error } = fields;
  const hasResult = type === 'ok' && result !== 'none';
  for (const [name, content] of Object.entries(fields)) {
    if (FIELDS.includes(name) || Object.hasOwn(request, name) || (content ?? '') === '') continue;
    const problem = `with the unknown field "${printable(name.slice(0, MAX_NAME))}"`;
    const resembles = (...names: string[]) => didYouMean(name, names) !== '';
    // A program that responds with a copy of its operation always has a `value`.
    const isUnchanged = JSON.stringify(value) === JSON.stringify(request.value);
    if (
      hasResult &&
      (value === undefined || (isUnchanged && ('f' in fields || resembles('value', 'result'))))
    )
      return `${problem}; a result belongs in "value"`;
    if (type !== 'ok' && !error) return `${problem}; a reason belongs in "error"`;
    if (!fields.node && /^n\d+$/.test(String(content)) && resembles('node'))
      return `${problem} (did you mean "node"?)`;
  }
  return undefined;
}
