import { describeFence } from './describe-fence.ts';

describeFence(['postgres']);
