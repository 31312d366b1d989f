import { describeProof } from '../e2e/support/proof.ts';

describeProof('kill-leader', 'kill-haproxy', 'rolling-restart');
