import { isInHandler } from '../../../model/flow/handler-block.ts';
import { areTagsSelected } from '../../../model/tags.ts';
import type { Task } from '../../../model/task.ts';
import { hasTrait } from '../../../model/type-traits.ts';
import { didYouMean, isCloseTypo } from '../../../util/text/nearest.ts';

/** Tags with a special meaning. They are valid even if no task has them. */
const SPECIAL: ReadonlySet<string> = new Set(['all', 'always', 'never', 'tagged', 'untagged']);

/** The values of `--tags` and `--skip-tags`. */
export interface TagOptions {
  readonly tags?: readonly string[] | undefined;
  readonly skipTags?: readonly string[] | undefined;
}

/** A requested tag that no play, role or task has. */
export interface UnknownTag {
  readonly option: '--tags' | '--skip-tags';
  readonly what: string;
  readonly next: string;
}

/** Selects tasks by their tags, and collects all tags to find unknown ones. */
export class TagBook {
  readonly #only: readonly string[];
  readonly #skip: readonly string[];
  readonly #known = new Set<string>();
  /** The known tags that no task was seen to have. */
  readonly #assumed = new Set<string>();
  /** Whether any task was checked so far. */
  hasSeenTasks = false;

  constructor({ tags = [], skipTags = [] }: TagOptions = {}) {
    this.#only = tags;
    this.#skip = skipTags;
  }

  /** Returns a function that is false for tasks that the tags exclude. `inherited` has the tags of their role and play. */
  selectedBy(inherited: readonly string[]): (task: Task) => boolean {
    this.add(inherited);
    const isUntaggedSelected = areTagsSelected(inherited, this.#only, this.#skip);
    return (task) => {
      this.hasSeenTasks = true;
      const { tags } = task.options;
      if (tags) this.add(tags);
      const isSelected = tags
        ? areTagsSelected([...inherited, ...tags], this.#only, this.#skip)
        : isUntaggedSelected;
      // Tags don't apply to handlers: a pending handler must always run.
      return isSelected || hasTrait(task, 'isHandler') || isInHandler(task);
    };
  }

  /** Adds tags that exist. */
  add(tags: readonly string[]): void {
    for (const tag of tags) {
      this.#known.add(tag);
      this.#assumed.delete(tag);
    }
  }

  /** Accepts all tags in `--skip-tags`, without suggesting them for other unknown tags. */
  acceptSkipTags(): void {
    for (const tag of this.#skip.filter(this.#isUnknown)) {
      this.#known.add(tag);
      this.#assumed.add(tag);
    }
  }

  /** Adds what the book of another part of the run has seen. */
  merge({ known, hasSeenTasks }: Pick<TagBook, 'known' | 'hasSeenTasks'>): void {
    this.add(known);
    this.hasSeenTasks ||= hasSeenTasks;
  }

  /** All tags that exist, in order. */
  get known(): readonly string[] {
    return [...this.#known].sort();
  }

  /** The requested tags that nothing has. */
  get unknownTags(): readonly UnknownTag[] {
    return [...this.#unknownTags('--tags', this.#only), ...this.#unknownTags('--skip-tags', this.#skip)];
  }

  /** A warning for each unknown tag in `--skip-tags` that resembles a tag which is not skipped. */
  get skipTagWarnings(): readonly string[] {
    return this.typosOf(this.known).map((text) => `${text}; if it is a typo, press Ctrl-C`);
  }

  /** Describes each unknown tag in `--skip-tags` that resembles one of these tags. */
  typosOf(tags: readonly string[]): readonly string[] {
    const candidates = tags.filter((tag) => !this.#skip.includes(tag));
    return this.#skip.filter(this.#isUnknown).flatMap((tag) => {
      const intended = candidates.find((known) => isCloseTypo(tag.toLowerCase(), known.toLowerCase()));
      return intended === undefined
        ? []
        : `--skip-tags: "${tag}" matches no task so far, and does not skip the tasks tagged "${intended}"`;
    });
  }

  /** Whether none of the requested tags exists, so that the run did nothing for them. */
  get isWithoutMatch(): boolean {
    return this.hasSeenTasks && this.#only.length > 0 && this.#only.every(this.#isUnknown);
  }

  readonly #isUnknown = (tag: string): boolean => !SPECIAL.has(tag) && !this.#known.has(tag);

  #unknownTags(option: UnknownTag['option'], tags: readonly string[]): readonly UnknownTag[] {
    const known = this.known.filter((tag) => !this.#assumed.has(tag));
    return tags.filter(this.#isUnknown).map((tag) => ({
      option,
      what: `no play, role or task has the tag "${tag}"`,
      next:
        didYouMean(tag, known) ??
        (known.length > 0 ? `the tags are: ${known.join(', ')}` : 'the playbook has no tags'),
    }));
  }
}
