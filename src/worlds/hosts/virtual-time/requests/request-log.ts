import type { Recording } from '../../../../core/function-test/run/recording.ts';
import { MAX_BODY } from '../../../../core/protocols/http/content.ts';
import {
  contentOf,
  type HttpMessage,
  HttpReader,
  methodOf,
  statusOf,
  urlOf,
} from '../../../../core/protocols/http/reader.ts';
import type { StreamSocket } from '../../../sim/sockets/stream-socket.ts';

/** The most bytes of a body that a history keeps. */
export const MAX_RECORDED_BODY = 2_048;

/** A request of the test, on its connection. */
export interface TestRequest {
  /** Its body may not have been sent yet. */
  readonly request: HttpMessage;
  readonly client: StreamSocket;
  readonly server: StreamSocket;
}

export interface RequestListener {
  /** Called before the request's headers are sent. Returns whether the request is an operation of the test. */
  onRequest(request: TestRequest): boolean;
  /** `response` is undefined if the connection broke first. */
  onResponse(request: TestRequest, response: HttpMessage | undefined): void;
}

/** Records the HTTP requests that the test sends, whichever library sends them. */
export class RequestLog {
  private readonly listener: RequestListener | undefined;
  /** The requests without a response. */
  private readonly open = new Set<Pick<TestRequest, 'client' | 'server'>>();
  private readonly recording: Recording;

  constructor(recording: Recording, listener: RequestListener | undefined) {
    this.listener = listener;
    this.recording = recording;
  }

  /** Watches a connection that the test's process or one of its commands has opened. */
  watch(client: StreamSocket, server: StreamSocket): void {
    const { recording, listener } = this;
    const maxBody = listener === undefined ? MAX_RECORDED_BODY : MAX_BODY;
    /** The requests on this connection that await their responses, oldest first. */
    const pending: (TestRequest & { isOperation: boolean; operation?: number })[] = [];
    const begin = (entry: (typeof pending)[number] | undefined) => {
      if (entry?.isOperation) entry.operation ??= beginRequest(recording, client.host.name, entry.request);
    };
    const complete = (response?: HttpMessage) => {
      const entry = pending.shift();
      if (!entry?.isOperation) return;
      begin(entry);
      this.open.delete(entry);
      endRequest(recording, entry.operation!, response);
      listener?.onResponse(entry, response);
    };
    const onHead = (request: HttpMessage): undefined => {
      const entry = { request, client, server, isOperation: !this.isPartOfOperation(client) };
      entry.isOperation &&= listener?.onRequest(entry) ?? true;
      pending.push(entry);
      if (entry.isOperation) this.open.add(entry);
    };
    const requests = new HttpReader({ onHead, onMessage: () => begin(pending.at(-1)) }, maxBody);
    const hasBody = () => pending[0] !== undefined && !/^(HEAD|CONNECT) /.test(pending[0].request.line);
    const responses = new HttpReader({ onHead: hasBody, onMessage: complete }, maxBody);
    client.addTap({
      onWrite: (bytes) => requests.push(bytes),
      onReceive: (bytes) => responses.push(bytes),
      onEnd(isClean) {
        if (isClean) responses.end();
        responses.stop();
        while (pending.length > 0) complete();
      },
    });
  }

  /** Whether a request is sent by a `record`ed step, or by an application in the test's process while it serves another request. */
  private isPartOfOperation({ host, owner, remote }: StreamSocket): boolean {
    if (this.recording.hasOpenOperation(host.name, owner!)) return true;
    for (const { client, server } of this.open) {
      const isSibling = client.remote.address === remote.address && client.remote.port === remote.port;
      if (owner !== null && server.owner === owner && server.host === host && !isSibling) return true;
    }
    return false;
  }
}

/** Records a request's invocation, and returns the operation's number. Headers are left out, since they hold credentials. */
export function beginRequest(recording: Recording, host: string, request: HttpMessage): number {
  return recording.beginRequest(host, {
    f: methodOf(request),
    key: urlOf(request),
    value: excerptOf(request),
  });
}

export function endRequest(recording: Recording, operation: number, response: HttpMessage | undefined): void {
  recording.end(
    operation,
    response === undefined
      ? { type: 'info', error: 'no response' }
      : { type: 'ok', value: { status: statusOf(response), body: excerptOf(response) } },
  );
}

function excerptOf(message: HttpMessage): unknown {
  return contentOf({ ...message, body: message.body.slice(0, MAX_RECORDED_BODY) });
}
