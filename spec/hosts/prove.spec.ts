import { describeProof } from './support/proof.ts';

describeProof('kill-haproxy');
