import { episodic, PACE } from 'momus/nemeses';

export const nemesis = episodic({
  name: 'upgrade',
  about: "upgrades a node to the machine's own version",
  parameters: PACE,
  permits: () => ({ network: 'reliable', nodes: 'crash-recovery', timing: 'partially-synchronous' }),
  uses: () => ['maintenance/upgrade'],
  episodes: ({ nodes: [node] }) => ({
    *episode() {
      yield { kind: 'maintenance/upgrade', node, version: '' };
      yield { wait: 1e9 };
    },
  }),
});
