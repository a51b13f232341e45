import { contextify } from '../modules/contextify.ts';
import { withModuleLookups } from '../modules/module-files.ts';
import { moduleWrap } from '../modules/module-wrap.ts';
import { modules } from '../modules/packages.ts';
import { type Binding, internals } from '../realm/internals.ts';
import { adopt } from './adopt.ts';
import { processWrap } from './children/process-wrap.ts';
import { spawnSync } from './children/spawn-sync.ts';
import { crypto } from './crypto.ts';
import { encoding } from './encoding.ts';
import { blob } from './fs/blob.ts';
import { fsDir } from './fs/folders.ts';
import { fs } from './fs/fs.ts';
import { streamPipe } from './fs/stream-pipe.ts';
import { fileEvents } from './fs/watch.ts';
import { httpParser } from './http-parser.ts';
import { http2 } from './http2.ts';
import { jsStream } from './js-stream.ts';
import { diagnosticsChannel, errors, serdes, terminal, util, v8 } from './library.ts';
import { caresWrap } from './network/names.ts';
import { pipe } from './network/pipe.ts';
import { tcp } from './network/tcp.ts';
import { udp } from './network/udp.ts';
import type { Owner } from './owner.ts';
import { passThrough, withOverrides } from './pass-through.ts';
import { asyncWrap } from './process/async-wrap.ts';
import { credentials } from './process/credentials.ts';
import { taskQueue, timers } from './process/event-loop.ts';
import { config, inspector } from './process/inspector.ts';
import { options } from './process/options.ts';
import { performance } from './process/performance.ts';
import { processMethods } from './process/process-methods.ts';
import { report } from './process/report.ts';
import { os, signals } from './process/surroundings.ts';
import { messaging } from './threads/messaging.ts';
import { worker } from './threads/worker.ts';
import { tls } from './tls.ts';
import {
  OFTEN_PROBED,
  unsupportedBinding,
  unsupportedClass,
  unsupportedFeatureError,
  unsupportedFunctions,
} from './unsupported.ts';
import { webStorage } from './web-storage.ts';
import { zlib } from './zlib.ts';

type BindingFactory = (owner: Owner, real: Binding) => Binding;

/** Factories of the simulated bindings. */
const SIMULATED: Readonly<Record<string, BindingFactory>> = {
  // Unlike other bindings, this one keeps its setters: they change only V8's current context, not a setting of the host.
  async_context_frame: (_, real) => ({ ...real }),
  async_wrap: asyncWrap,
  blob,
  // Node's bootstrap code calls this function, but the host's bootstrap has already deleted it from the real binding.
  buffer: (_, real) => withOverrides(real, { setBufferPrototype() {} }),
  cares_wrap: caresWrap,
  fs: (owner, real) => withModuleLookups(owner, fs(owner, real)),
  fs_dir: fsDir,
  fs_event_wrap: fileEvents,
  stream_pipe: streamPipe,
  pipe_wrap: pipe,
  process_wrap: processWrap,
  spawn_sync: spawnSync,
  tcp_wrap: tcp,
  tls_wrap: tls,
  // Tracing is unsupported, because it would write to the real disk.
  trace_events: (owner, real) =>
    withOverrides(real, { CategorySet: unsupportedClass(owner, 'trace_events') }),
  tty_wrap: terminal,
  udp_wrap: udp,
  config,
  contextify,
  credentials,
  crypto,
  diagnostics_channel: diagnosticsChannel,
  encoding_binding: encoding,
  errors,
  http2,
  http_parser: httpParser,
  inspector,
  js_stream: jsStream,
  // Node serializes IPC messages with this binding.
  ipc_serdes: ({ realm }, real) =>
    withOverrides(real, { deserialize: (bytes: unknown) => adopt(realm, real.deserialize(bytes)) }),
  messaging,
  module_wrap: moduleWrap,
  modules,
  options,
  os,
  performance,
  permission: (owner, real) =>
    withOverrides(real, unsupportedFunctions(owner, { drop: 'process.permission' })),
  process_methods: processMethods,
  serdes,
  report,
  signal_wrap: signals,
  task_queue: taskQueue,
  timers,
  util,
  v8,
  webstorage: webStorage,
  worker,
  zlib,
};

/** Bindings that load but throw when called, with the feature name for the error. To support a binding, move it to `SIMULATED`. */
const UNUSABLE: Readonly<Record<string, string>> = {
  heap_utils: 'a heap snapshot',
  locks: 'navigator.locks',
  profiler: 'a profiler',
  sqlite: 'node:sqlite',
  wasi: 'node:wasi',
  watchdog: 'a watchdog',
};

/** Real bindings that are passed through, because they only compute and do not access the machine. */
const PASSED_THROUGH = new Set([
  'block_list',
  'cjs_lexer',
  'constants',
  'icu',
  'mksnapshot',
  'stream_wrap',
  'string_decoder',
  'symbols',
  'types',
  'url',
  'url_pattern',
  'uv',
  'wasm_web_api',
]);

/** The names of all bindings that simulated processes can load. */
export const BINDING_NAMES: readonly string[] = [
  ...Object.keys({ ...SIMULATED, ...UNUSABLE }),
  ...PASSED_THROUGH,
];

/**
 * Implements `internalBinding(name)` for Node's library in a simulated process. No binding gives access to the host.
 */
export function bindingFor(name: string, owner: Owner): Binding {
  // Return a stub, because the real binding is not accessible even with `--expose-internals`.
  if (name === 'internal_only_v8') return { queryObjects: () => [] };
  const factory = SIMULATED[name];
  if (factory !== undefined) return factory(owner, internals().binding(name));
  const feature = UNUSABLE[name];
  if (feature !== undefined) return unsupportedBinding(feature)(owner, internals().binding(name));
  if (PASSED_THROUGH.has(name)) return passThrough(internals().binding(name));
  throw unsupportedFeatureError(owner, `Node's ${name}`, OFTEN_PROBED);
}
