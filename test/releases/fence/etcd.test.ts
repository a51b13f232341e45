// @module-tag slow
import { describeFence } from './describe-fence.ts';

describeFence(['etcd-watch', 'etcd-lease', 'etcd-http']);
