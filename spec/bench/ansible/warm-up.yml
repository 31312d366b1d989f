# Opens the persistent connections and fills the fact cache, as an earlier run of site.yml would.
- name: Warm-up
  hosts: all
  gather_facts: true
  gather_subset: ['!all', '!min', network]
