type Child = Node | string | undefined;

/** Creates an element. Texts become text nodes, never markup. */
export function element<Name extends keyof HTMLElementTagNameMap>(
  name: Name,
  attributes: Readonly<Record<string, string | number | boolean | undefined>> = {},
  ...children: readonly Child[]
): HTMLElementTagNameMap[Name] {
  const made = document.createElement(name);
  for (const [key, value] of Object.entries(attributes)) {
    if (value !== undefined) made.setAttribute(key, String(value));
  }
  made.append(...children.filter((child) => child !== undefined));
  return made;
}

/** A group of buttons of which each is pressed or not. */
export function buttons(
  label: string,
  all: readonly {
    readonly text: string;
    readonly class?: string;
    readonly isPressed: boolean;
    press(): void;
  }[],
): HTMLElement {
  return element(
    'div',
    { role: 'group', 'aria-label': label, class: 'buttons' },
    ...all.map(({ text, class: name, isPressed, press }) => {
      const button = element('button', { type: 'button', class: name, 'aria-pressed': isPressed }, text);
      button.addEventListener('click', press);
      return button;
    }),
  );
}
