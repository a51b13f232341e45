import type { ProcessDeployment } from '../../toolkit.ts';
import { RequestClient } from './client.ts';
import { Dumper } from './dump.ts';
import { formatRequest } from './format-request.ts';
import { COMMANDS, natsRequests } from './requests.ts';

/** The API and the client for the workload `compare`. `isSynced` says whether the server syncs each write before it responds. */
export function natsComparison(isSynced: boolean): Required<Pick<ProcessDeployment, 'api' | 'newClient'>> {
  const dumper = new Dumper();
  return {
    newClient: (context) => new RequestClient(context),
    api: {
      commands: COMMANDS,
      requests: natsRequests,
      format: formatRequest,
      dump: (node, nodes, isFinal) => dumper.dump(node, nodes, isFinal),
      uncompared: [
        'the progress of consumers',
        'messages that an acknowledgement or an expiry can remove',
        'the message bodies on followers',
      ],
      caveats: isSynced ? ['stale-responses'] : ['stale-responses', 'unsynced-writes'],
    },
  };
}
