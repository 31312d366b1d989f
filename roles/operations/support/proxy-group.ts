/** The parameter `proxy_group` of the rolling operations. */
export const proxyGroupParam = {
  type: 'string',
  default: 'proxies',
  description: 'The inventory group of the proxies. It may be empty.',
} as const;
