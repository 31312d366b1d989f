import { askUnderway } from '../../../host/lease/apply-record.ts';
import { defineFact } from '../../../model/fact.ts';
import type { StepContext } from '../../../model/step.ts';
import type { Admission } from './admission.ts';

/** For a step that must not plan while other runs change its hosts. */
export function stepAdmission(
  admission: Admission,
  query: StepContext<unknown>['query'],
): NonNullable<StepContext<unknown>['admission']> {
  return {
    async awaitOthers(hosts) {
      const isBusy = defineFact({
        name: 'other runs',
        fresh: true,
        script: askUnderway(),
        parse: ({ stdout }) => stdout !== '',
      });
      return admission.awaitOthers(async () => (await query(hosts, isBusy)).values().some(Boolean));
    },
    claim: () => admission.claim(),
  };
}
