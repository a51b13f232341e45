import { RESULT_OMITTED, VALUE_OMITTED } from '../../../../histories/client-program-errors.ts';
import { parseExactly, stringifyExactly } from '../../../../histories/json/exact-json.ts';
import { isRejectionKind, REJECTION_KINDS } from '../../../../histories/rejections.ts';
import { didYouMean } from '../../../core/text/did-you-mean.ts';
import { printable } from '../../../core/text/in-quotes.ts';
import type { Completion } from '../../../core/world/client.ts';
import { own } from '../../../core/world/own.ts';
import type { ResultRule, ResultRules } from '../../../core/world/result-rules.ts';
import { tokenTextOf, withToken } from './session-token.ts';

type Fields = Readonly<Record<string, unknown>>;

/** An operation as a client program receives it. */
export type Request = Fields & { readonly f: string; readonly value: unknown };

export interface Response {
  readonly id: number | undefined;
  readonly completion: Completion;
  readonly fields: Fields;
}

const FIELDS = ['id', 'type', 'value', 'error', 'rejection', 'node', 'session'];
const MAX_NAME = 50;

/** Common other names for `value` and `error`. */
const RESULT_NAME = /^(val(ues?)?|res(ults?|ponse)?|ret(urn)?|data|output|answer|got)$/i;
const ERROR_NAME = /^(err|exception|reason|cause|why|message|msg)/i;

/** Encodes the operations of one run for its client programs, and decodes and validates their responses. */
export class Protocol {
  private readonly rules: ResultRules;
  /** The large integers in responses. An operation that passes one back, such as a fencing token, has it as a number again. */
  private readonly integers = new Set<string>();
  /** The functions that have returned a result. */
  private readonly withValues = new Set<string>();
  /** The other functions that have succeeded, each with an unknown field of its responses, if any. */
  private readonly withoutValues = new Map<string, string | undefined>();
  /** A function whose result was omitted, although it was probably not null. */
  private incomplete: string | undefined;

  constructor(rules: ResultRules) {
    this.rules = rules;
  }

  /** Describes the results that may be missing so far. That matters only if a check fails, since a correct program may omit empty results. */
  get omission(): string | undefined {
    if (this.incomplete !== undefined) return RESULT_OMITTED + this.incomplete;
    const [f, field] = [...this.withoutValues].find(([other]) => !this.withValues.has(other)) ?? [];
    return (
      f &&
      `${VALUE_OMITTED}${f}${field === undefined ? '' : `, or left it null, and wrote ${describeField(field)}`}`
    );
  }

  format({ session, ...request }: Request): string {
    const { takesText } = this.ruleOf(request);
    const text = takesText ? JSON.stringify(request) : stringifyExactly(request, this.integers);
    return `${withToken(text, session)}\n`;
  }

  /** Parses a line. Returns a description of the problem if the line is not a response. */
  parse(line: string, nodes: readonly string[]): Response | string {
    if (!line.startsWith('{')) return 'that is not a JSON object; write logs to standard error';
    let fields: Fields;
    try {
      fields = this.rules.roundsIntegers ? JSON.parse(line) : (parseExactly(line, this.integers) as Fields);
    } catch {
      return 'that is invalid JSON; write each response as one line, and from one thread at a time';
    }
    // Many JSON libraries write an unset field as null or as an empty string.
    const { id = null, type, value, error, node, rejection } = fields;
    if (type === undefined) return 'without the field "type", which must be "ok", "fail" or "info"';
    if (type !== 'ok' && type !== 'fail' && type !== 'info')
      return 'whose "type" is not "ok", "fail" or "info"';
    if (id !== null && typeof id !== 'number') return 'whose "id" is not a number';
    if (node && !nodes.includes(node as string)) return `whose "node" is none of ${nodes.join(', ')}`;
    if (rejection && (type !== 'fail' || !isRejectionKind(rejection)))
      return `whose "rejection" is not ${REJECTION_KINDS}, or whose "type" is not "fail"`;
    const completion: Completion = {
      type,
      ...(type === 'ok' && value !== undefined && { value }),
      ...(error ? { error: typeof error === 'string' ? error : JSON.stringify(error) } : {}),
      ...(isRejectionKind(rejection) && { rejection }),
      ...(node ? { node: node as string } : {}),
      ...((fields.session ?? '') !== '' && { session: tokenTextOf(line) }),
    };
    return { id: id ?? undefined, completion, fields };
  }

  /** Describes an unknown or missing field of a response, if it has one. */
  validate({ fields }: Response, request: Request): string | undefined {
    const rule = this.ruleOf(request);
    const unknown = Object.keys(fields).filter(
      (name) => !FIELDS.includes(name) && !Object.hasOwn(request, name) && (fields[name] ?? '') !== '',
    );
    for (const name of unknown) {
      const meant = this.fieldMeantBy(name, fields, request);
      if (meant !== undefined) return `with ${describeField(name)} (did you mean "${meant}"?)`;
    }
    if (fields.type !== 'ok' || !expectsResult(request, rule)) return undefined;
    const [{ f }, { value, error }] = [request, fields];
    if (value === undefined || (value === null && unknown.length > 0))
      this.withoutValues.set(f, unknown[0] ?? this.withoutValues.get(f));
    else if (value !== null) this.withValues.add(f);
    if (value !== undefined) return undefined;
    // Many JSON libraries omit a null, a 0 or an empty list.
    if (rule.result !== 'nullable' && rule.result !== 'emptiable')
      return `without the field "value", which must have the result of the ${f}`;
    if (rule.result === 'emptiable' || error)
      this.incomplete ??= unknown[0] === undefined ? f : `${f}, which has ${describeField(unknown[0])}`;
    return undefined;
  }

  /** Returns the absent field whose content an unknown field seems to hold. A response may have further fields, such as timings. */
  private fieldMeantBy(name: string, fields: Fields, request: Request): string | undefined {
    const { type, value, error, node, session, [name]: content } = fields;
    const { result, fails = [] } = this.ruleOf(request);
    // A program that responds with a copy of its operation always has a `value`.
    const lacksValue = () => value === undefined || JSON.stringify(value) === JSON.stringify(request.value);
    const isResult = RESULT_NAME.test(name) || (result === 'steps' && Array.isArray(content));
    if (type === 'ok' && result !== 'none' && isResult && lacksValue()) return 'value';
    if (type !== 'ok' && !error && ERROR_NAME.test(name)) return 'error';
    if (type === 'fail' && !error && fails.includes(content === true ? name : (content as string)))
      return 'error';
    if (!node && /^node$/i.test(name)) return 'node';
    if (this.rules.movesSessions && session === undefined && /session|token/i.test(name)) return 'session';
    const expected = type === 'ok' ? 'value' : 'error';
    return fields[expected] === undefined && didYouMean(name, [expected]) !== '' ? expected : undefined;
  }

  private ruleOf({ f }: Request): ResultRule {
    return own(this.rules.operations, f) ?? { result: 'optional', takesText: false };
  }
}

function expectsResult({ value }: Request, { result }: ResultRule): boolean {
  // A result defaults to the argument, which is right for a transaction that only writes.
  if (result === 'steps') return (value as unknown[][]).some(([step]) => step !== 'w' && step !== 'append');
  return result !== 'none' && result !== 'optional';
}

function describeField(name: string): string {
  return `the unknown field "${printable(name.slice(0, MAX_NAME))}"`;
}
