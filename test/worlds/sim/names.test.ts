import {
  decode,
  encode,
  type PacketOpt,
  type Question,
  streamDecode,
  streamEncode,
  TRUNCATED_RESPONSE,
} from 'dns-packet';
import { expect, test } from 'vitest';
import { SECOND } from '../../../src/core/world/nanos.ts';
import { NAME_SERVER } from '../../../src/worlds/sim/names/name-server.ts';
import type { NetworkStack } from '../../../src/worlds/sim/sockets/network-stack.ts';
import { Reader, ToyLan } from './sockets/toy-lan.ts';

const SERVER = { address: NAME_SERVER, port: 53 };

/** Asks the name server of a machine over UDP. `room`: the longest answer that the client takes, by EDNS. */
function ask(toy: ToyLan, from: NetworkStack, name: string, type = 'A', room?: number) {
  const socket = from.openDatagrams('0.0.0.0', 0);
  if (typeof socket === 'string') throw new Error(socket);
  const additionals = room === undefined ? [] : [{ ...OPTIONS, udpPayloadSize: room }];
  socket.send(encode({ type: 'query', id: 7, questions: [{ name, type } as Question], additionals }), SERVER);
  toy.pass(SECOND);
  const got = socket.receive();
  socket.close();
  if (got === null || typeof got === 'string') throw new Error(`no answer: ${got}`);
  const { id, rcode, flags = 0, questions, answers = [] } = decode(Buffer.from(got.bytes)) as Answered;
  expect({ id, from: got.from, name: questions![0]!.name }).toEqual({ id: 7, from: SERVER, name });
  const found = answers.map((answer) => ('data' in answer ? answer.data : null));
  return { rcode, found, isCut: (flags & TRUNCATED_RESPONSE) !== 0 };
}

type Answered = ReturnType<typeof decode> & { readonly rcode: string };
const OPTIONS = {
  ...({ type: 'OPT', name: '.', flags: 0, options: [] as PacketOpt[] } as const),
  ...{ extendedRcode: 0, ednsVersion: 0, flag_do: false },
};

test('each machine has a name server that knows all machines', () => {
  const toy = new ToyLan();
  const found = (name: string, type?: string) => {
    const { rcode, found } = ask(toy, toy.a, name, type);
    return rcode === 'NOERROR' ? found : rcode;
  };
  expect(found('b')).toEqual(['10.0.0.2']);
  expect(found('B')).toEqual(['10.0.0.2']);
  expect(found('b', 'AAAA')).toEqual([]);
  expect(found('b', 'MX')).toEqual([]);
  expect(found('b', 'ANY')).toEqual(['10.0.0.2']);
  expect(found('b.example.com')).toBe('NXDOMAIN');
  expect(found('localhost')).toEqual(['127.0.0.1']);
  expect(found('localhost', 'AAAA')).toEqual(['::1']);
  expect(found('3.0.0.10.in-addr.arpa', 'PTR')).toEqual(['c']);
  expect(found('9.0.0.10.in-addr.arpa', 'PTR')).toBe('NXDOMAIN');
  expect(found(`1.${'0.'.repeat(31)}ip6.arpa`, 'PTR')).toEqual(['localhost']);
  expect(found('_HTTP._tcp.b', 'SRV')).toEqual([{ priority: 0, weight: 0, port: 80, target: 'b' }]);
  expect(found('_unknown._tcp.b', 'SRV')).toBe('NXDOMAIN');
});

test('it still answers after a loss of power, and beside a server of a program at its port', () => {
  const toy = new ToyLan();
  toy.a.losePower();
  toy.a.regainPower();
  expect(toy.a.openDatagrams('0.0.0.0', 53)).not.toBe('EADDRINUSE');
  expect(ask(toy, toy.a, 'b').found).toEqual(['10.0.0.2']);
});

test('a name that stands for several machines gives all, in an order that the seed decides', () => {
  const orders = (seed: number) => {
    const toy = new ToyLan(seed);
    toy.lan.names.define('web', [{ hosts: ['a', 'b', 'c'] }]);
    return Array.from({ length: 8 }, () => ask(toy, toy.a, 'web').found.join());
  };
  expect(new Set(orders(1)).size).toBeGreaterThan(1);
  expect(orders(1)).toEqual(orders(1));
  expect(orders(1)).not.toEqual(orders(2));
  expect(orders(1)[0]!.split(',').sort()).toEqual(['10.0.0.1', '10.0.0.2', '10.0.0.3']);
});

test('a name may be known to some machines only, and mean others to others', () => {
  const toy = new ToyLan();
  const { names } = toy.lan;
  names.define('b', [{ hosts: ['b'], knownTo: ['a', 'b'] }]);
  names.define('db', [
    { hosts: ['b'], knownTo: ['a'] },
    { hosts: ['c'], knownTo: ['c'] },
  ]);
  expect([toy.a, toy.c].map((stack) => ask(toy, stack, 'db').found)).toEqual([['10.0.0.2'], ['10.0.0.3']]);
  expect(ask(toy, toy.b, 'db').rcode).toBe('NXDOMAIN');
  expect(ask(toy, toy.c, 'b').rcode).toBe('NXDOMAIN');
  expect(ask(toy, toy.c, '2.0.0.10.in-addr.arpa', 'PTR').rcode).toBe('NXDOMAIN');
  expect(names.hostsFile('c')).toBe(
    '127.0.0.1 localhost\n::1 localhost\n10.0.0.1 a\n10.0.0.3 c\n10.0.0.3 db\n',
  );
});

test('an answer that is too long for a datagram is cut, and whole over TCP', () => {
  const toy = new ToyLan();
  const hosts = Array.from({ length: 50 }, (_, i) => `replica-${i}`);
  for (const [i, host] of hosts.entries()) toy.lan.names.add(host, `10.0.1.${i}`);
  toy.lan.names.define('many', [{ hosts }]);
  expect(ask(toy, toy.a, 'many')).toEqual({ rcode: 'NOERROR', found: [], isCut: true });
  expect(ask(toy, toy.a, 'many', 'A', 1232).found).toHaveLength(50);

  const socket = toy.a.connect(SERVER);
  if (typeof socket === 'string') throw new Error(socket);
  const reader = new Reader(socket);
  toy.pass(SECOND);
  const queries = ['many', 'b'].map((name, id) =>
    streamEncode({ type: 'query', id, questions: [{ name, type: 'A' }] }),
  );
  const sent = Buffer.concat(queries);
  socket.write(sent.subarray(0, 5));
  toy.pass(SECOND);
  socket.write(sent.subarray(5));
  toy.pass(SECOND);
  const received = Buffer.concat(reader.reads);
  expect(streamDecode(received).answers).toHaveLength(50);
  expect(streamDecode(received.subarray(2 + received.readUInt16BE(0))).answers).toHaveLength(1);
});

test('a damaged query gets an answer that says so, and an answer gets none', () => {
  const toy = new ToyLan();
  const socket = toy.a.openDatagrams('0.0.0.0', 0);
  if (typeof socket === 'string') throw new Error(socket);
  const query = encode({ type: 'query', id: 9, questions: [{ name: 'b', type: 'A' }] });
  for (const bytes of [
    query.subarray(0, 14),
    query.subarray(0, 5),
    encode({ type: 'response', id: 8 }),
    Buffer.alloc(0),
  ])
    socket.send(bytes, SERVER);
  toy.pass(SECOND);
  const got = socket.receive();
  if (got === null || typeof got === 'string') throw new Error(`no answer: ${got}`);
  expect(decode(Buffer.from(got.bytes))).toMatchObject({ id: 9, rcode: 'FORMERR' });
  expect(socket.receive()).toBeNull();
});
