import { jsonOf } from '../../histories/plain-value.ts';
import type { Endpoint, Happening } from '../core/world/happening.ts';
import { describeFault } from './fault-table.ts';
import { cut, padded, widthOf } from './layout.ts';
import type { Style } from './style.ts';

/** Formats a trace event of a simulated run as a line: time (s), node, event. Client process 7 appears as `p7`. */
export function happeningLine(happening: Happening, { paint, width }: Style): string {
  const location = padded(locationOf(happening), LOCATION_WIDTH);
  const time = (happening.time / 1e9).toFixed(6).padStart(11);
  const text = cut(happeningText(happening), width - time.length - widthOf(location) - 4);
  return `${paint.dim(time)}  ${paint.bold(location)}  ${isFailure(happening) ? paint.red(text) : text}`;
}

const LOCATION_WIDTH = 4;

/** Whether a trace event involves this endpoint: a node, or a client process. */
export function concerns(happening: Happening, node: Endpoint): boolean {
  switch (happening.what) {
    case 'sent':
    case 'received':
      return happening.from === node || happening.to === node;
    case 'fault':
      return JSON.stringify(happening.fault).includes(`"${node}"`);
    case 'healed':
      return true;
    default:
      return happening.node === node;
  }
}

function locationOf(happening: Happening): string {
  switch (happening.what) {
    case 'sent':
      return endpointName(happening.from);
    case 'received':
      return endpointName(happening.to);
    case 'fault':
      return 'node' in happening.fault ? happening.fault.node : '-';
    case 'healed':
      return '-';
    default:
      return happening.node ?? '-';
  }
}

function endpointName(endpoint: Endpoint): string {
  return typeof endpoint === 'number' ? `p${endpoint}` : endpoint;
}

/** Describes a trace event in words: `process is killed`. */
export function happeningText(happening: Happening): string {
  switch (happening.what) {
    case 'sent': {
      const { message, to, arrives, content } = happening;
      return `sends #${message} to ${endpointName(to)}${arrives === null ? ', LOST' : ''}: ${json(content)}`;
    }
    case 'received':
      return `gets #${happening.message} from ${endpointName(happening.from)}: ${json(happening.content)}`;
    case 'timer':
      return `timer ${happening.name}`;
    case 'disk': {
      const { call, file, data, error } = happening;
      const what = data === undefined ? '' : `: ${json(data)}`;
      return `disk ${call} ${file}${error === undefined ? what : ` failed: ${error}`}`;
    }
    case 'synced':
      return `disk synced ${happening.tag}${happening.error === undefined ? '' : ` failed: ${happening.error}`}`;
    case 'lost':
      return `${happening.file} ${happening.left} after the power loss`;
    case 'data':
      return `followed value: ${json(happening.data)}`;
    case 'fault': {
      const { fault, answer } = happening;
      const { kind, ...value } = fault;
      return `fault ${kind} ${describeFault({ kind, value })}${answer === null ? '' : ` (${json(answer)})`}`;
    }
    case 'healed':
      return 'all faults are repaired';
    case 'started':
      return 'process starts';
    case 'killed':
      return 'process is killed';
    case 'crashed':
      return `process crashes: ${happening.error}${happening.at === null ? '' : ` at ${happening.at}`}`;
    case 'stopped':
      return `process stops: ${happening.reason}`;
    case 'trace':
      return `trace ${json(happening.event)}`;
    case 'console':
      return `console.${happening.level}: ${happening.text}`;
    case 'state': {
      const changes = Object.entries(happening.changed).map(([name, value]) => `${name} = ${json(value)}`);
      return `state ${changes.join(', ')}`;
    }
  }
}

function isFailure({ what }: Happening): boolean {
  return what === 'crashed' || what === 'stopped' || what === 'lost';
}

function json(value: unknown): string {
  return value instanceof Uint8Array ? `${value.length} bytes` : jsonOf(value);
}
