import { describeProof } from './support/proof.ts';

describeProof('kill-leader', 'kill-haproxy', 'rolling-restart');
