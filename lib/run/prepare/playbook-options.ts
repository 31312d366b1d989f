import type { Play, Playbook } from '../../model/play.ts';
import { asRoleUse, isRoleUse } from '../../model/role.ts';
import { asPlayError } from '../../util/errors.ts';
import { isMap } from '../../util/is-map.ts';
import { Mistakes } from '../../util/mistakes.ts';
import { OPTION_SHAPES } from '../../util/shapes/option-shapes.ts';
import type { ObjectShape } from '../../util/shapes/shape.ts';
import { checkShape } from '../../validation/arguments/check.ts';
import { parseBoolean } from '../../validation/arguments/convert.ts';
import { argumentCode, originOf } from '../../validation/mistakes/unknown-keys.ts';
import { type AllowOption, unlessAllowed } from '../../validation/rules/strict.ts';
import type { CodedWarn } from '../../validation/rules/warning.ts';
import { withAbsoluteVarsFiles } from '../../variables/play-files.ts';

// The additional keys belong to WorkPlay, InProcessPlay, ExternalPlaybook and PlaybookMade.
const PLAY: ObjectShape = {
  fields: {
    ...OPTION_SHAPES.Play.fields,
    work: ['unknown'],
    inProcess: ['unknown'],
    foreignPlaybook: ['unknown'],
  },
};
const PLAYBOOK: ObjectShape = { fields: { ...OPTION_SHAPES.Playbook.fields, inventory: ['unknown'] } };
/** The rules about a whole play or run. A role or a gate allows them for its play. */
const PLAY_RULES = ['failed-play', 'failed-host-later', 'reverted-play'];

/**
 * The playbook with converted options, also in its plays and their gates. `refuseMalformed` checks its structure afterwards,
 * because a misspelt key is the better explanation for a missing one.
 * @param warn receives unknown keys
 * @throws PlayError `input` for wrong values and misspelt keys
 */
export function checkPlaybookOptions(given: Playbook, warn: CodedWarn, playbookFolder?: string): Playbook {
  const mistakes = new Mistakes();
  const found: (readonly [text: string, play: AllowOption | undefined])[] = [];
  const check = <T extends object>(part: T, shape: ObjectShape, subject: string): T => {
    try {
      const { value, warnings } = checkShape(part, shape, {
        subject,
        origin: originOf(part) ?? originOf(given),
      });
      found.push(...warnings.map((text) => [text, shape === PLAY ? value : undefined] as const));
      return value;
    } catch (thrown) {
      mistakes.add(asPlayError(thrown, 'input'));
      return part;
    }
  };
  const playbook = check(given, PLAYBOOK, 'the playbook');
  const written: Playbook['plays'] = Array.isArray(given.plays) ? given.plays : [];
  const plays = written.map((play, index): Play => {
    const subject = `play "${play?.name || `play ${index + 1}`}"`;
    return isMap(play) ? withBooleanBecome(check(play, PLAY, subject)) : play;
  });
  mistakes.refuse();
  for (const [text, play] of found)
    unlessAllowed(warn, play ?? allowedAnywhere({ plays }))(text, argumentCode(text));
  const located = plays.map((play, index) => {
    const origin = originOf(written[index] ?? play) ?? originOf(given);
    return play && withAbsoluteVarsFiles(withSharedAllow(play), origin, playbookFolder);
  });
  return located.every((play, index) => play === written[index]) ? playbook : { ...playbook, plays: located };
}

/** What any play or role allows, for the rules about a whole run. It accepts a malformed playbook, which is refused later. */
export function allowedAnywhere({ plays }: Pick<Playbook, 'plays'>): AllowOption {
  return {
    allow: [plays]
      .flat()
      .flatMap((play) => [play, play?.roles].flat())
      .flatMap((owner) => owner?.allow ?? []),
  };
}

/** `become` also takes a user name, so its shape can't tell that `'yes'` is a boolean. A single letter stays a name. */
function withBooleanBecome(play: Play): Play {
  const become =
    typeof play.become === 'string' && !/^[a-z]$/i.test(play.become) ? parseBoolean(play.become) : undefined;
  return become === undefined ? play : { ...play, become };
}

/** Gives a play's `allow` to its roles, and the rules of {@link PLAY_RULES} from its roles and gates to the play. */
function withSharedAllow(play: Play): Play {
  const { allow = [], roles = [], gates = [] } = play;
  if (!Array.isArray(roles) || !roles.every(isRoleUse)) return play;
  const parts = [...roles, ...gates, ...roles.flatMap((use) => use.gates ?? [])];
  const raised = parts.flatMap((part) => part?.allow ?? []).filter((code) => PLAY_RULES.includes(code));
  const inherited = allow.filter((code) => !PLAY_RULES.includes(code));
  const own = raised.length > 0 ? { ...play, allow: [...new Set([...allow, ...raised])] } : play;
  if (inherited.length === 0 || roles.length === 0) return own;
  return {
    ...own,
    roles: roles.map((use) => asRoleUse({ ...use, allow: [...inherited, ...(use.allow ?? [])] })),
  };
}
