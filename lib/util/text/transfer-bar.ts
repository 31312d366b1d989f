import { formatSize } from './size.ts';

const WIDTH = 20;

/** `[#####---------------] 25 % of 500 MB` */
export function transferBar({ sent, total }: { readonly sent: number; readonly total: number }): string {
  const share = Math.min(1, sent / total);
  return `[${'#'.repeat(share * WIDTH).padEnd(WIDTH, '-')}] ${Math.floor(share * 100)} % of ${formatSize(total, 1000)}`;
}
