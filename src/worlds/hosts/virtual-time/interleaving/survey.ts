import { isObservation } from '../../../../../checkers/any-run/reads.ts';
import { shown } from '../../../../../checkers/comparison/describe-difference.ts';
import { generatedWordsIn, ownIdsIn } from '../../../../../checkers/comparison/generated-values.ts';
import { hasDataBesideError, isSuccess } from '../../../../../checkers/serial/outcome.ts';
import { nearestValue } from '../../../../../histories/nearest-value.ts';
import { isPlain } from '../../../../../histories/plain-value.ts';
import type { Step, StepEnd } from '../../../../core/function-test/tools/backend.ts';
import { isTooDeep, MAX_BODY } from '../../../../core/protocols/http/content.ts';
import {
  contentOf,
  type HttpMessage,
  isSafeMethod,
  methodOf,
  statusOf,
  urlOf,
} from '../../../../core/protocols/http/reader.ts';
import type { TestOperation } from '../../../../core/world/interleaving.ts';
import type { Simulation } from '../../../sim/simulation.ts';
import type { TestRequest } from '../requests/request-log.ts';
import { contains, generatedValuesIn, routeOf, valuesIn } from './created-values.ts';
import type { PendingCall } from './pending-call.ts';
import { isResetRequest } from './suite/resets.ts';

/** The fields of an operation that depend on its kind. */
type Description = Pick<
  TestOperation,
  'route' | 'text' | 'request' | 'result' | 'isClient' | 'mayHaveSucceeded'
> & {
  /** Whether its name says that it only reads. */
  readonly isSafe: boolean;
  readonly hasSucceeded: boolean;
  readonly arguments: string;
  readonly headers: string;
  readonly values: Readonly<Record<string, string>>;
};

/** Lists the operations of a test while it runs undisturbed. */
export class Survey {
  /** The operations that have ended. Those that never end, such as streams, cannot be tried. */
  readonly operations: TestOperation[] = [];
  /** The generated words that the test has sent or received. */
  readonly words = new Set<string>();
  /** The number of operations that have begun. */
  begun = 0;
  /** Descriptions of the requests that are too large to be sent again. */
  readonly skipped: string[] = [];
  /** The routes of the requests that count as resets. */
  readonly resets = new Set<string>();
  /** The calls of each operation, by its number. */
  readonly calls = new Map<number, readonly PendingCall[]>();
  private readonly sim: Simulation;
  private epoch = 0;
  /** The calls since each open operation began. */
  private readonly open = new Set<PendingCall[]>();

  constructor(sim: Simulation) {
    this.sim = sim;
  }

  /** Whether an operation is in progress. */
  get isBusy(): boolean {
    return this.open.size > 0;
  }

  onCall(call: PendingCall): void {
    for (const calls of this.open) calls.push(call);
  }

  /** Notes that the test has deleted its data. */
  reset(): void {
    this.epoch++;
  }

  /** Returns the function to call with the response. */
  beginRequest({ request, client }: TestRequest): (response: HttpMessage | undefined) => void {
    const end = this.begin(client.host.name);
    return (response) =>
      end(() => {
        const { line, headers, body, size } = request;
        if (size > body.length)
          this.skipped.push(`${routeOf(request)}, whose body exceeds the limit of ${MAX_BODY / 2 ** 20} MB`);
        if (response === undefined || statusOf(response) === 101 || size > body.length) return undefined;
        const content =
          size === 0 ? '' : ` ${isTooDeep(contentOf(request)) ? `${size} bytes` : shown(contentOf(request))}`;
        const result = { status: statusOf(response), body: contentOf(response) };
        return {
          route: routeOf(request),
          text: `${methodOf(request)} ${urlOf(request)}${content}`,
          request: { ...client.remote, line, headers, body },
          isSafe: isSafeMethod(methodOf(request)),
          hasSucceeded: isSuccess(result),
          ...(hasDataBesideError(result) && { mayHaveSucceeded: true as const }),
          arguments: `${line} ${body}`,
          headers: headers.map(([, value]) => value).join(' '),
          values: valuesIn(request, response),
        };
      });
  }

  /** `tester` is the process that runs the step. Returns the function to call with its result. */
  beginStep({ f, value, host }: Step, tester: object): (result: StepEnd) => void {
    const end = this.begin(host);
    const argument = nearestValue(value) ?? null;
    return (result) =>
      end((calls) => {
        const body = 'value' in result ? (nearestValue(result.value) ?? null) : null;
        const values = generatedValuesIn(body);
        const own = calls.filter(({ owner }) => owner === tester);
        // Later steps would use the IDs in a copy, which no trial has created.
        const hasIds =
          Object.values(values).some((word) => !this.words.has(word)) || ownIdsIn(body).length > 0;
        const isCopyable = 'value' in result && (result.value === undefined || isPlainData(result.value));
        return {
          route: f,
          text: `${f}(${argument === null ? '' : shown(argument)})`,
          result:
            isCopyable && (!hasIds || isObservation(f))
              ? JSON.stringify(result.value === undefined ? [] : [result.value])
              : undefined,
          isClient: own.every(({ isHttp }) => isHttp),
          isSafe: isObservation(f),
          hasSucceeded: 'value' in result,
          arguments: JSON.stringify(argument),
          headers: '',
          values,
        };
      });
  }

  private begin(
    host: string,
  ): (describe: (calls: readonly PendingCall[]) => Description | undefined) => void {
    const number = ++this.begun;
    const began = this.sim.now;
    const { epoch } = this;
    const calls: PendingCall[] = [];
    this.open.add(calls);
    this.calls.set(number, calls);
    return (describe) => {
      this.open.delete(calls);
      const description = describe(calls);
      if (description === undefined) return;
      const statements = calls.map(({ text }) => text);
      if (isResetRequest(description.route, statements)) {
        this.resets.add(description.route);
        return this.reset();
      }
      const { isSafe, hasSucceeded, arguments: text, headers, values, ...fields } = description;
      for (const word of generatedWordsIn(`${text} ${headers}`)) this.words.add(word);
      const creates = Object.entries(values).filter(([, value]) => !this.words.has(value));
      for (const word of Object.values(values)) this.words.add(word);
      const creatorsOf = (sent: string) =>
        this.operations
          .filter((earlier) => Object.values(earlier.creates).some((value) => contains(sent, value)))
          .map((earlier) => earlier.number);
      const needs = creatorsOf(`${text} ${headers}`);
      const inArguments = creatorsOf(text);
      const hasWritten = calls.some(({ effect }) => effect !== 'none');
      this.operations.push({
        ...{ number, host, ...fields, needs },
        ...(epoch > 0 && { epoch }),
        hasSucceeded,
        isRead: isSafe || (hasSucceeded && calls.length > 0 && !hasWritten),
        mayWrite: !isSafe || hasWritten,
        duration: this.sim.now - began,
        creates: Object.fromEntries(creates),
        inHeaders: needs.filter((other) => !inArguments.includes(other)),
      });
    };
  }
}

/** Whether a value from any realm survives a round trip through JSON. */
function isPlainData(value: unknown): boolean {
  const isPlainObject = (object: object) =>
    Object.getPrototypeOf(Object.getPrototypeOf(object) ?? {}) === null;
  return isPlain(value, Number.POSITIVE_INFINITY, isPlainObject);
}
