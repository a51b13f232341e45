// Traced Node.js and Python programs report their stacks as lines of JSON, in the file for messages to their test. Unlike standard
// error, no parent forwards it and the tracer does not batch its writes, so lines and calls stay in order.

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { outside } from '../../../../../core/determinism/thread-state.ts';
import { LINES_FILE } from '../../../../../core/world/program-lines.ts';
import { trackCallers } from './node-tracker.ts';

/** The only field of each line. */
export const CALLER_FIELD = 'momus_caller';

/** `database` is a call of a driver, whose database may be a file or a server. */
export type CallerKind = 'socket' | 'file' | 'database';

/** An ID is unique on its host. */
export type CallerMessage =
  | readonly ['begin', id: string, kind: CallerKind, stack: string]
  | readonly ['end', id: string]
  | readonly ['correct', id: string, stack: string];

const PYTHON_DIRECTORY = '/tmp/.momus-callers';

function nodePreload(file: string): string {
  const code = `import hooks from 'node:async_hooks';
import { appendFileSync } from 'node:fs';
import { Socket } from 'node:net';
import { threadId } from 'node:worker_threads';
const append = appendFileSync;
const send = (type, id, ...rest) => {
  try {
    const message = [type, [process.pid, threadId, id].join(), ...rest];
    append(${JSON.stringify(file)}, JSON.stringify({ ${CALLER_FIELD}: message }) + '\\n');
  } catch {}
};
(${trackCallers})({ hooks, Socket, Error }, {
  begin: (id, stack) => send('begin', id, 'socket', stack),
  end: (id) => send('end', id),
  correct: (id, stack) => send('correct', id, stack),
});`;
  return `data:text/javascript;base64,${Buffer.from(code).toString('base64')}`;
}

/** A thread makes its calls itself, so its stack names the caller. Drivers in C are recognized by the methods of PEP 249. */
const SITE_CUSTOMIZE = `import json, os, re, sys, threading

KINDS = {name: kind for kind, names in {
    'socket': 'send sendall sendmsg',
    'file': 'open replace rename remove unlink mkdir rmdir',
    'database': 'execute executemany executescript callproc query commit rollback',
}.items() for name in names.split()}
DRIVER = re.compile(r'-packages/(django/(db|utils|core/(cache|mail))|sqlalchemy|psycopg\\w*|pg8000|asyncpg|pymysql|MySQLdb|redis|pymongo|peewee|requests|urllib3|httpx|httpcore)\\b')
STANDARD = os.path.dirname(os.__file__)
calls = {}

def send(*message):
    try:
        file = os.open('${LINES_FILE}', os.O_WRONLY)
        os.write(file, (json.dumps({'${CALLER_FIELD}': message}) + '\\n').encode())
        os.close(file)
    except OSError:
        pass

def stack(frame):
    lines = []
    while frame is not None and len(lines) < 30:
        file = frame.f_code.co_filename
        is_standard = file.startswith(STANDARD) and '-packages/' not in file
        if not (file.startswith('<') or is_standard or DRIVER.search(file)):
            lines.append('    at %s (%s:%d:1)' % (frame.f_code.co_name, os.path.abspath(file), frame.f_lineno))
        # The callers of an event loop have nothing to do with its callbacks.
        frame = None if file.endswith('asyncio/events.py') else frame.f_back
    return '\\n'.join(lines)

def profile(frame, event, function):
    is_native = event[1] == '_'
    name = getattr(function, '__name__', '') if is_native else frame.f_code.co_name
    if name not in KINDS or not (is_native or '/psycopg/' in frame.f_code.co_filename):
        return
    thread = threading.get_ident()
    if thread in calls:
        send('end', calls.pop(thread))
    if event.endswith('call'):
        calls[thread] = '%d,%d' % (os.getpid(), thread)
        send('begin', calls[thread], KINDS[name], stack(frame))

# Load the module that this one hides, if there is one.
sys.path.remove('${PYTHON_DIRECTORY}')
own = sys.modules.pop('sitecustomize')
try:
    import sitecustomize
except ImportError:
    sys.modules['sitecustomize'] = own
threading.setprofile(profile)
sys.setprofile(profile)
`;

/** Adds the variables that load the trackers. `realPathOf` translates a path of the program's host, unless that has an image. Node.js writes to `file`. */
export function withPreloads(
  env: Readonly<Record<string, string>>,
  realPathOf: ((path: string) => string) | undefined,
  file: string = LINES_FILE,
): Record<string, string> {
  const node = { ...env, NODE_OPTIONS: `${env.NODE_OPTIONS ?? ''} --import=${nodePreload(file)}`.trim() };
  if (realPathOf === undefined) return node;
  outside(() => {
    const directory = realPathOf(PYTHON_DIRECTORY);
    mkdirSync(directory, { recursive: true });
    writeFileSync(join(directory, 'sitecustomize.py'), SITE_CUSTOMIZE);
  });
  return { ...node, PYTHONPATH: [PYTHON_DIRECTORY, env.PYTHONPATH].filter(Boolean).join(':') };
}
