// @module-tag slow
// @module-tag randomized
import { describeFence } from './describe-fence.ts';

describeFence(['etcd-watch', 'etcd-lease', 'etcd-http', 'etcd-sites']);
