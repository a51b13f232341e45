// Sends the requests of a benchmarked test to its service in real time, without Momus. The only argument is a `PlainLoad` as JSON.
import { type ChildProcess, fork, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';

/** A server that the service uses. */
export interface PlainServer {
  readonly command: readonly [string, ...string[]];
  /** Text that the server prints once it accepts requests. */
  readonly ready: string;
  readonly uid?: number | undefined;
}

export interface PlainLoad {
  readonly servers: readonly PlainServer[];
  /** The service's file. It must send its port to its parent. */
  readonly service: string;
  readonly env: Readonly<Record<string, string>>;
  /** One round corresponds to one seed. All rounds use the same processes, so V8 warms up once. */
  readonly rounds: number;
  readonly requestsPerRound: number;
}

const CLIENTS = 10;
const SEATS = 50;

const load = JSON.parse(process.argv[2]!) as PlainLoad;
const children: ChildProcess[] = [];
try {
  for (const server of load.servers) await startServer(server);
  const service = fork(load.service, { env: { ...process.env, ...load.env } });
  children.push(service);
  const port = await new Promise<number>((resolve, reject) => {
    service.once('message', resolve).once('exit', () => reject(new Error(`${load.service} has exited`)));
  });
  for (let round = 0; round < load.rounds; round++) await sellSeats(port, round * SEATS);
} finally {
  // Waiting for each child adds its CPU time to that of this process tree.
  for (const child of children.toReversed()) if (child.kill()) await once(child, 'exit');
}

function startServer({ command: [file, ...args], ready, uid }: PlainServer): Promise<void> {
  const child = spawn(file, args, { uid, stdio: ['ignore', 'pipe', 'pipe'] });
  return new Promise((resolve, reject) => {
    child.once('spawn', () => children.push(child)).once('error', reject);
    let lastLine = '';
    child.once('close', () => reject(new Error(`${file} has exited: ${lastLine}`)));
    for (const input of [child.stdout, child.stderr])
      createInterface({ input }).on('line', (line) => {
        lastLine = line;
        if (line.includes(ready)) resolve();
      });
  });
}

/** Sends the requests of one round without pauses. Each round has its own seats, as each seed has a new service. */
async function sellSeats(port: number, firstSeat: number): Promise<void> {
  let sent = 0;
  let sold = 0;
  async function client(buyer: number): Promise<void> {
    while (sent < load.requestsPerRound) {
      const url = `http://127.0.0.1:${port}/?seat=${firstSeat + (sent++ % SEATS)}&buyer=${buyer}`;
      if ((await (await fetch(url, { method: 'POST' })).text()) === 'yours') sold++;
    }
  }
  await Promise.all(Array.from({ length: CLIENTS }, (_, buyer) => client(buyer)));
  if (sold !== SEATS) throw new Error(`expected ${SEATS} seats to be sold, got ${sold}`);
}
