import { describeProof } from './support/proof.ts';

describeProof('pause-host', 'kill-haproxy');
