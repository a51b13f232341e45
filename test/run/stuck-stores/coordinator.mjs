import { fileURLToPath } from 'node:url';

const ok = (value) => ({ type: 'ok', value });
const fail = (error) => ({ type: 'fail', error });

/** Returns the operations of a correct service of locks, leases, logs, and a queue or a set. A lock expires after `lease` ms. */
function service(lease, isVisible) {
  const [locks, fences, leases, logs] = [new Map(), new Map(), new Map(), {}];
  const isLive = (hold) => hold?.until >= Date.now();
  const queue = [];
  let tokens = 0;
  const grant = (key, { ttl }) => leases.set(key, { ttl, until: Date.now() + ttl / 1e6 }) && ok();
  const entriesOf = ([log, from]) => [
    log,
    [...(logs[log] ?? []).entries()].slice(from).filter(([, value]) => isVisible(value)),
  ];
  return {
    acquire(key) {
      if (isLive(locks.get(key))) return fail('held');
      locks.set(key, { token: ++tokens, until: Date.now() + lease });
      return ok({ token: tokens, lease: lease * 1e6 });
    },
    write(key, { token }) {
      const after = fences.get(key) ?? null;
      return after > token ? fail('fenced') : fences.set(key, token) && ok({ after });
    },
    release: (key, token) => (locks.get(key)?.token === token ? locks.delete(key) && ok() : fail('not-held')),
    grant,
    renew: (key) => (isLive(leases.get(key)) ? grant(key, leases.get(key)) : fail('lease-over')),
    revoke: (key) => (isLive(leases.get(key)) ? leases.delete(key) && ok() : fail('lease-over')),
    exists: (key) => ok(isLive(leases.get(key))),
    enqueue: (_, value) => queue.push(value) && ok(),
    dequeue: () =>
      queue.some(isVisible) ? ok(queue.splice(queue.findIndex(isVisible), 1)[0]) : fail('empty'),
    add: (_, value) => queue.push(value) && ok(),
    read: () => ok(queue.filter(isVisible)),
    assign: () => ok(),
    send: (_, [[, log, value]]) => ok([['send', log, [(logs[log] ??= []).push(value) - 1, value]]]),
    poll: (_, [[, offsets]]) => ok([['poll', Object.fromEntries(Object.entries(offsets).map(entriesOf))]]),
  };
}

/** A service in its clients' process. For some time, it rejects the requests that match `stuck`, or withholds their messages. */
export const system = {
  name: 'coordinator',
  about: 'gets stuck',
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: ['mutual-exclusion', 'fencing'], liveness: ['progress'] },
  serves: {
    lock: ['acquire', 'write', 'release'],
    lease: ['grant', 'renew', 'revoke', 'exists'],
    queue: ['enqueue', 'dequeue'],
    set: ['add', 'read'],
    kafka: ['assign', 'send', 'poll'],
  },
  parameters: {
    stuck: {
      type: 'text',
      default: '^$',
      about: 'a pattern for the function, the key, the node and the value',
    },
    error: { type: 'text', default: 'unavailable', about: 'the error of a rejection, or "withheld"' },
    from: { type: 'number', default: 1.5, about: 'when it gets stuck, in s after its first request' },
    until: { type: 'number', default: 1e9, about: 'when it recovers, in s' },
    except: { type: 'integer', default: 1e9, about: 'it still serves every nth of these requests' },
    only: { type: 'integer', default: 1, about: 'it serves all but every nth of these requests' },
    flaky: {
      type: 'text',
      default: '^$',
      about: 'a pattern for requests that sometimes have an unknown result',
    },
    period: {
      type: 'integer',
      default: 2,
      about: 'every nth flaky request fails',
    },
    flakyFrom: { type: 'number', default: 2.5, about: 'when requests become flaky, in s' },
    flakyFor: { type: 'number', default: 20, about: 'for how long, in s' },
    lease: { type: 'number', default: 1, about: 'how long a lock lasts, in s' },
    limit: { type: 'integer', default: 1e9, about: 'requests per window' },
    window: { type: 'number', default: 1, about: 'the window of the limit, in s' },
    leader: { type: 'text', default: 'n', about: 'a pattern for the nodes that serve requests' },
  },
  deploy({
    parameters: {
      stuck,
      error,
      from,
      until,
      except,
      only,
      flaky,
      period,
      flakyFrom,
      flakyFor,
      lease,
      limit,
      window,
      leader,
    },
  }) {
    let began;
    let matches = 0;
    let flakes = 0;
    const admitted = [];
    const withheld = new Set();
    const operations = service(
      lease * 1e3,
      (value) => !withheld.has(value) || Date.now() >= began + until * 1e3,
    );
    return {
      nodes: { default: 2, min: 1, max: 3 },
      startsWithin: 2e9,
      processes: () => [
        { name: 'server', command: ['node', fileURLToPath(new URL('server.cjs', import.meta.url))] },
      ],
      ready: async () => true,
      newClient: () => ({
        async open(node) {
          this.node = node;
        },
        async invoke({ f, key, value }) {
          const time = (Date.now() - (began ??= Date.now())) / 1e3;
          const request = `${f} ${key} ${this.node} ${JSON.stringify(value)}`;
          if (!this.node.match(leader)) return fail('not the leader');
          if (admitted.at(-limit) > time - window) return fail('come back later');
          admitted.push(time);
          if (
            time > flakyFrom &&
            time < flakyFrom + flakyFor &&
            new RegExp(flaky).test(request) &&
            ++flakes % period === 0
          )
            return { type: f === 'poll' || f === 'read' ? 'fail' : 'info', error: 'reset' };
          const isStuck =
            time > from &&
            time < until &&
            new RegExp(stuck).test(request) &&
            ++matches % except !== 0 &&
            matches % only === 0;
          if (isStuck && error === 'withheld' && f === 'poll') return ok([['poll', {}]]);
          if (isStuck && error === 'withheld') withheld.add([value].flat(2).at(-1));
          if (!isStuck || error === 'withheld') return operations[f](key, value);
          return error === 'timeout' ? new Promise(() => {}) : fail(error);
        },
        async close() {},
      }),
    };
  },
};
