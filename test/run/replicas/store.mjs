// A store that lives in the process of its clients. Its servers only idle.
export const system = {
  name: 'store',
  about: 'registers or a set, with a choice of defects',
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: ['eventual'], liveness: [] },
  serves: { register: ['read', 'write'], set: ['add', 'read'] },
  worlds: ['sim'],
  parameters: { variant: { type: 'text', default: '', about: 'the defect' } },
  deploy({ workload, parameters: { variant } }) {
    const isLagging = ({ number }) =>
      number === 2 && (variant === 'idle' ? !isCured : variant !== 'slow' || performance.now() < 30_000);
    // The variant `idle` catches up only when a write follows a pause.
    let isCured = false;
    let checkedAt;
    const catchUp = {
      caughtUp: async (node) => (variant === 'mistyped' ? node.status.lag === 0 : !isLagging(node)),
      integrity: {
        replicas: {
          about: 'compares the replicas',
          async check(nodes) {
            // The variant `shifted` looks like a laggard until the recovery check has written.
            checkedAt ??= log.length;
            if (variant === 'diverged' || (variant === 'shifted' && log.length > checkedAt))
              return { diverged: 'n2 has skipped an entry' };
            if (nodes.some(isLagging)) throw new Error('n2 lags');
            return null;
          },
        },
      },
    };
    const log = [];
    let lastWriteAt;
    // The variant `dormant` shows nothing until a write follows a pause.
    let isDormant = variant === 'dormant';
    const visible = () => log.filter((_, i) => !isDormant && !(variant === 'late' && i === log.length - 1));
    return {
      nodes: { default: 2, min: 1, max: 2 },
      startsWithin: 5e9,
      defaults: { rate: 10, concurrency: 1, timeLimit: 1e9, settle: 0 },
      processes: () => [{ name: 'idle', command: ['node', '-e', 'setInterval(() => {}, 1e9)'] }],
      ready: async () => true,
      ...(['stuck', 'idle', 'slow', 'mistyped', 'diverged', 'shifted'].includes(variant) && catchUp),
      newClient: () => ({
        async open() {},
        async invoke({ f, key, value }) {
          // The variant `starved` serves nothing after its first write until the faults are over, and `dead` never again.
          const isDown = variant === 'dead' || (variant === 'starved' && performance.now() < 15_000);
          if (isDown && log.length > 0) return { type: 'fail', error: 'no leader' };
          if (f !== 'read') {
            if (variant !== 'lossy' || log.length < 1) log.push({ key, value });
            if (performance.now() - lastWriteAt > 5000) [isDormant, isCured] = [false, true];
            lastWriteAt = performance.now();
            return { type: 'ok' };
          }
          const values = visible().flatMap((entry) => (entry.key === key ? entry.value : []));
          return { type: 'ok', value: workload === 'set' ? [...new Set(values)] : (values.at(-1) ?? null) };
        },
        async close() {},
      }),
    };
  },
};
