import type { NodeId } from '../../faults/fault.ts';

/** How HTTP servers, Redis and PostgreSQL reject requests while they are starting. */
const NOT_READY = /^(HTTP\/1\.. (5|408|425|429)|-LOADING|E\0)/;

/** Further routes of a host share one sample, since a path may contain a key. */
const MAX_ROUTES = 16;
const MAX_RESPONSES = 256;
const MAX_BYTES = 1_024;

/** A new kind of response must repeat this often to be taken for a rejection. A single one may be the result of a fix. */
const MIN_REPEATS = 3;

/** A test accepts a route's responses if it checks this share of them. Concurrent requests can make a smaller share seem checked. */
const MIN_CHECKED = 3 / 4;

export interface SampledResponse {
  /** Its beginning, which grows while the server writes. */
  text: string;
  /** Whether an invariant or a successful operation followed it directly. */
  isChecked: boolean;
}

/** Every `stride`th response, in order. */
interface Sample {
  responses: SampledResponse[];
  seen: number;
  stride: number;
}

/** Observes the server's end of a connection. */
export interface ServerTap {
  onReceive(bytes: Uint8Array): void;
  onWrite(bytes: Uint8Array): void;
  latest(): SampledResponse | undefined;
}

/** Samples the responses of each host by route and by phase of the run, to decide in any protocol whether a host serves requests. */
export class ResponseSamples<Phase> {
  private readonly hosts = new Map<NodeId, Map<string, Map<Phase, Sample>>>();

  tap(host: NodeId, port: number, phaseNow: () => Phase): ServerTap {
    let route = `port ${port}`;
    let response: SampledResponse | undefined;
    let hasBegun = false;
    return {
      onReceive: (bytes) => {
        route = /^[A-Z]+ \/[^ ?]*/.exec(textOf(bytes, 128))?.[0].replace(/[^/]*\d[^/]*/g, '#') ?? route;
        hasBegun = false;
      },
      latest: () => response,
      onWrite: (bytes) => {
        if (!hasBegun) response = this.begin(host, route, phaseNow());
        hasBegun = true;
        if (response) response.text += textOf(bytes, MAX_BYTES - response.text.length);
      },
    };
  }

  /** The routes on which a host responded in a phase, the busiest first. The phase `baseline` has the usual responses. */
  routesOf(host: NodeId, phase: Phase, baseline: Phase): { route: string; isServed: boolean }[] {
    return [...(this.hosts.get(host) ?? [])]
      .filter(([, phases]) => phases.has(phase))
      .sort(([, a], [, b]) => b.get(phase)!.seen - a.get(phase)!.seen)
      .map(([route, phases]) => ({
        route,
        isServed: !hasOnlyRejections(phases.get(phase)!, phases.get(baseline)),
      }));
  }

  /** Returns undefined if the response is not sampled. */
  private begin(host: NodeId, route: string, phase: Phase): SampledResponse | undefined {
    const routes = this.hosts.get(host) ?? new Map<string, Map<Phase, Sample>>();
    const key = routes.has(route) || routes.size < MAX_ROUTES ? route : 'other routes';
    const phases = routes.get(key) ?? new Map<Phase, Sample>();
    const sample = phases.get(phase) ?? { responses: [], seen: 0, stride: 1 };
    if (sample.seen === 0) this.hosts.set(host, routes.set(key, phases.set(phase, sample)));
    if (sample.seen++ % sample.stride !== 0) return undefined;
    if (sample.responses.length === MAX_RESPONSES) {
      sample.responses = sample.responses.filter((_, i) => i % 2 === 0);
      sample.stride *= 2;
    }
    const response = { text: '', isChecked: false };
    sample.responses.push(response);
    return response;
  }
}

function textOf({ buffer, byteOffset, length }: Uint8Array, limit: number): string {
  return Buffer.from(buffer, byteOffset, Math.min(length, limit)).toString('latin1');
}

/** Whether a sample has only known errors, and repeated responses that the test ignored and that are unlike those of `baseline`. */
function hasOnlyRejections(sample: Sample, baseline: Sample | undefined): boolean {
  const responses = withoutErrors(sample);
  if (responses.length === 0) return true;
  const accepted = responses.filter(({ isChecked }) => isChecked);
  if (accepted.length >= MIN_CHECKED * responses.length) return false;
  const shapes = responses.map(shapeOf);
  const usual = afterStartup(withoutErrors(baseline).map(shapeOf));
  // The words of a rejection may vary, as a trace ID does.
  return areUnusual(shapes, usual) || areUnusual(shapes.map(statusOf), usual.map(statusOf));
}

function areUnusual(seen: readonly string[], usual: readonly string[]): boolean {
  const isRepetitive = seen.length >= MIN_REPEATS * new Set(seen).size;
  return usual.length > 0 && isRepetitive && !seen.some((one) => usual.includes(one));
}

/** Empty for other protocols than HTTP. */
function statusOf(shape: string): string {
  return shape.split(' ')[0]!;
}

function withoutErrors(sample: Sample | undefined): SampledResponse[] {
  return sample?.responses.filter(({ text }) => !NOT_READY.test(text)) ?? [];
}

/** The HTTP status and the first distinct words of the body. Any word with a digit is `#`. */
function shapeOf({ text }: SampledResponse): string {
  const [head = '', status = ''] = /^HTTP\/1\.. (\d+).*?(?:\r\n\r\n(?:[\da-f]+\r\n)?|$)/s.exec(text) ?? [];
  const words = text.slice(head.length).match(/[\w-]+/g) ?? [];
  return [status, ...new Set(words.map((word) => (/\d/.test(word) ? '#' : word)))].slice(0, 8).join(' ');
}

/** A server may also have rejected requests when it first started. */
function afterStartup(shapes: readonly string[]): readonly string[] {
  const firstChange = shapes.findIndex((shape) => shape !== shapes[0]);
  return shapes.slice(Math.max(0, firstChange));
}
