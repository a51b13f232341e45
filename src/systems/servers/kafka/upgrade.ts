import type { UpgradeRules } from '../toolkit.ts';
import { raiseFeatures } from './admin.ts';
import { chosenSettings, type Settings } from './parameters.ts';

/**
 * The rules of Kafka's upgrade guide: restart one broker at a time in the new version, and then raise all features, as
 * `kafka-features.sh upgrade --release-version` does. A feature that the test has set keeps its level.
 */
export function upgradeWith(settings: Settings): UpgradeRules {
  // `kraft.version` would make the static quorum dynamic, which needs another configuration of the nodes (KIP-853).
  const kept = ['kraft.version', ...chosenSettings(settings).keys()];
  return {
    permitsRollback: true,
    finalize: ({ nodes }) => raiseFeatures(nodes[0]!, kept),
    whyUnsupported(from, to) {
      if (releaseOf(from) < releaseOf([4, 0])) return 'the settings that Momus uses need Kafka 4';
      return releaseOf(from) > releaseOf(to)
        ? 'a broker cannot read the metadata of a cluster that a newer release has formatted'
        : undefined;
    },
  };
}

function releaseOf([major = 0, minor = 0]: readonly number[]): number {
  return 1_000 * major + minor;
}
