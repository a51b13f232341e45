// @module-tag slow
import { mkdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { WatchedCampaign } from '../../../src/search/campaign/watched-campaign.ts';
import { CampaignFolder } from '../../../src/store/campaign-folder.ts';
import { temporaryFolder } from '../../histories/temporary.ts';

const temporary = temporaryFolder();

test.each([
  [{ isGeneral: true } as const, [['lost'], ['stale-read']]],
  [{}, [['lost']]],
])(
  'in the lines of release 0.3.0, only a general campaign has a finding for each kind of anomaly: %j',
  (more, kinds) => {
    const store = temporary(`store-${kinds.length}`);
    const folder = new CampaignFolder(store, 'etcd');
    mkdirSync(folder.path, { recursive: true });
    const cells = { cell: { system: 'etcd', bugs: [] } };
    folder.write({ name: 'etcd', build: '', ended: true, expect: 'valid', cells, ...more });
    const counts = { operations: 0, faults: 0, events: 0, nanos: 0, at: 1 };
    folder.append([{ cell: 'cell', seed: 1, valid: false, kinds: ['lost', 'stale-read'], ...counts }]);
    const { tally } = new WatchedCampaign(store, 'etcd').poll();
    expect(tally.findings.all.map((finding) => finding.kinds).sort()).toEqual(kinds);
  },
);
