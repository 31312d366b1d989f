import type { PageData } from '../../../report/record/page-data.ts';
import { ResultsView } from './results.ts';

/** The script of the page. Without it, the page shows the summary and the counts of the hosts. */
const root = document.getElementById('results');
const data = document.getElementById('data');
if (root !== null && data !== null) new ResultsView(root, JSON.parse(data.textContent) as PageData);

const theme = document.getElementById('theme');
if (theme !== null) {
  const system = matchMedia('(prefers-color-scheme: dark)');
  let isDark = system.matches;
  const label = () => {
    theme.textContent = isDark ? 'Light' : 'Dark';
  };
  theme.hidden = false;
  system.addEventListener('change', () => {
    // A choice of the user stays.
    if (document.documentElement.dataset['theme'] === undefined) isDark = system.matches;
    label();
  });
  theme.addEventListener('click', () => {
    isDark = !isDark;
    document.documentElement.dataset['theme'] = isDark ? 'dark' : 'light';
    label();
  });
  label();
}
