import { describeProof } from '../e2e/support/proof.ts';

describeProof('kill-haproxy');
