import { isSuccess, NO_RESPONSE, type Response } from '../../../../../checkers/serial/outcome.ts';
import { nearestValue } from '../../../../../histories/nearest-value.ts';
import type { Recording } from '../../../../core/function-test/run/recording.ts';
import type { Step } from '../../../../core/function-test/tools/backend.ts';
import { ConnectionError } from '../../../../core/protocols/contents.ts';
import { MAX_BODY } from '../../../../core/protocols/http/content.ts';
import { type HttpMessage, HttpReader, methodOf } from '../../../../core/protocols/http/reader.ts';
import type { RawRequest, TestOperation } from '../../../../core/world/interleaving.ts';
import type { Process } from '../../../node/process/process.ts';
import type { Simulation } from '../../../sim/simulation.ts';
import type { Endpoint } from '../../../sim/sockets/address.ts';
import type { NetworkStack } from '../../../sim/sockets/network-stack.ts';
import { beginRequest, endRequest } from '../requests/request-log.ts';
import { Connection, TIMEOUT } from './connection.ts';
import { contains, valuesIn, withValues } from './created-values.ts';

export interface SenderOptions {
  readonly sim: Simulation;
  readonly recording: Recording;
  readonly tester: Process;
  readonly operations: readonly TestOperation[];
  /** The number of the first operation that the test itself has not performed. */
  readonly first: number;
  /** The steps whose functions the test has passed to `record`, by number. */
  readonly steps: ReadonlyMap<number, Step>;
  /** The server of operation A. supertest starts a server for each request, so this one stands for all others in the test's process. */
  readonly server: Endpoint | undefined;
  networkOf(host: string): NetworkStack;
  /** Converts a response to the form in which it is compared. */
  responseOf(message: HttpMessage): Response;
}

/** Performs the operations of a suspended test, in any order and any number of times. */
export class Sender {
  /** The number of steps in progress. */
  activeSteps = 0;
  /** How long an operation may take. */
  timeout = TIMEOUT;
  /** See `valuesIn`. */
  takesAnyWord = false;
  private readonly options: SenderOptions;
  /** The values that each operation has created in this run. */
  private readonly created = new Map<number, Readonly<Record<string, string>>>();

  constructor(options: SenderOptions) {
    this.options = options;
  }

  canSend({ number, request }: TestOperation): boolean {
    return request !== undefined || this.options.steps.has(number);
  }

  /**
   * Performs an operation. Its `keep` function makes later reads use the IDs and tokens that it has created, if it has succeeded.
   */
  async send(
    operation: TestOperation,
    request = operation.request,
    whenConnected?: () => Promise<void>,
  ): Promise<{ response: Response; keep(): void }> {
    const { response, values = {} } =
      request === undefined
        ? await this.runStep(operation)
        : await this.sendRequest(operation.host, request, whenConnected);
    return { response, keep: () => void (isSuccess(response) && this.created.set(operation.number, values)) };
  }

  /** Performs a read with the values of this run. Returns undefined if it needs a value that this run has not created. */
  async read(operation: TestOperation): Promise<Response | undefined> {
    const { request, isComplete } = this.requestOf(operation);
    return isComplete ? (await this.send(operation, request)).response : undefined;
  }

  /** An operation's request with the values that this run has created. It is complete if this run has created all that it needs. */
  requestOf(operation: TestOperation): {
    readonly request: RawRequest | undefined;
    readonly isComplete: boolean;
  } {
    let isComplete = true;
    const { operations, first } = this.options;
    const { request, needs } = operation;
    const replacements = new Map<string, string>();
    for (const { number, creates } of operations.filter(
      ({ number }) => number >= first && needs.includes(number),
    ))
      for (const [place, value] of Object.entries(creates)) {
        if (request !== undefined && !contains(JSON.stringify(request), value)) continue;
        const replacement = this.created.get(number)?.[place];
        if (replacement === undefined || request === undefined) isComplete = false;
        else replacements.set(value, replacement);
      }
    return { request: request && withValues(request, replacements), isComplete };
  }

  private async sendRequest(
    host: string,
    request: RawRequest,
    whenConnected?: () => Promise<void>,
  ): Promise<Sent> {
    const { sim, recording, server, networkOf, responseOf } = this.options;
    const network = networkOf(host);
    const isGone = network.has(request.address) && network.listenerAt(request) === undefined;
    const number = beginRequest(recording, host, { ...request, size: request.body.length });
    let response: HttpMessage | undefined;
    let connection: Connection | undefined;
    const onMessage = (message: HttpMessage) => void (response = message);
    const reader = new HttpReader(
      { onHead: () => methodOf(request) !== 'HEAD', onMessage, hashesRest: true },
      MAX_BODY,
    );
    try {
      connection = new Connection(sim, network.connect((isGone && server) || request));
      connection.timeout = this.timeout;
      if (whenConnected !== undefined) await whenConnected();
      const message = await connection.exchange(encoded(request), (bytes) => {
        if (bytes === null) reader.end();
        else reader.push(bytes);
        return response;
      });
      return { response: responseOf(message), values: valuesIn(request, message, this.takesAnyWord) };
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error;
      return { response: { error: error.message } };
    } finally {
      connection?.close();
      endRequest(recording, number, response);
    }
  }

  private async runStep({ number, host }: TestOperation): Promise<Sent> {
    const { sim, recording, tester, steps } = this.options;
    const step = steps.get(number)!;
    const id = recording.begin(host, host, step);
    this.activeSteps++;
    const response = await new Promise<Response>((resolve) => {
      const deadline = sim.wakeAt(sim.now + this.timeout, () => resolve({ error: NO_RESPONSE }));
      const run = () =>
        step.run((end) => {
          deadline.wake = null;
          sim.unsettled = true;
          resolve('value' in end ? { body: nearestValue(end.value) ?? null } : end);
        });
      sim.at(sim.now, () => tester.enter(run));
    });
    this.activeSteps--;
    const { body, error } = response;
    recording.end(id, error === undefined ? { type: 'ok', value: body } : { type: 'info', error });
    return { response };
  }
}

interface Sent {
  readonly response: Response;
  readonly values?: Readonly<Record<string, string>>;
}

function encoded({ line, headers, body }: RawRequest): Buffer {
  const isFraming = ([name]: readonly [string, string]) => /^(content-length|transfer-encoding)$/i.test(name);
  const kept = headers.filter((header) => !isFraming(header) && !/^expect$/i.test(header[0]));
  const length = headers.some(isFraming) ? [['content-length', body.length]] : [];
  const fields = [...kept, ...length].map(([name, value]) => `${name}: ${value}\r\n`);
  return Buffer.from(`${line}\r\n${fields.join('')}\r\n${body}`, 'latin1');
}
