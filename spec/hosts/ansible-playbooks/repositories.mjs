// @ts-check
// Playbooks of public repositories that need nothing outside the lab. Read a playbook before you add it or change its commit.

/**
 * @typedef {object} Repository
 * @property {string} name on GitHub
 * @property {string} commit
 * @property {string} inventory the directory in which the repository expects inventories
 * @property {string[]} groups of the host
 * @property {string[]} args the playbook and its options
 * @property {string} prepare a script that brings a host into the state before the first run
 */

/** @type {readonly Repository[]} */
export const REPOSITORIES = [
  {
    name: 'openfoodfoundation/ofn-install',
    commit: '91b0c2aa5f8f76583039106a02f77a31fd590c2a',
    inventory: 'inventory',
    groups: ['ofn_servers'],
    args: [
      'playbooks/setup.yml',
      '-u',
      'ops',
      '-e',
      '{"users_sysadmin": ["andy"], "retired_core_devs": ["george"]}',
    ],
    prepare: 'userdel -rf ofn-admin; rm -f /etc/sudoers.d/ofn-admin',
  },
  {
    name: 'roots/trellis',
    commit: '9cf297ea982be995a0bcd8a4cc348a31f7db7f1e',
    inventory: 'hosts',
    groups: ['web', 'staging'],
    args: ['rollback.yml', '-e', 'env=staging site=example.com www_root=/opt/www web_user=ops'],
    prepare: `rm -rf /opt/www; mkdir -p /opt/www/example.com; cd /opt/www/example.com
mkdir -p releases/1 releases/2 releases/3; ln -s "$PWD/releases/3" current; chown -hR ops .`,
  },
  {
    name: 'k3s-io/k3s-ansible',
    commit: '281554e2522ab370014526ad734e0ec53b023e7c',
    inventory: '.',
    groups: ['k3s_cluster', 'server'],
    args: ['playbooks/reset.yml', '-u', 'ops', '-e', 'k3s_server_location=/opt/k3s server_config_yaml=set'],
    prepare: `mkdir -p /opt/k3s/data /etc/rancher/k3s /home/ops/.kube
touch /etc/rancher/k3s/config.yaml /usr/local/bin/k3s-install.sh /home/ops/.kube/config
echo ': # Added by k3s-ansible' >>/home/ops/.bashrc`,
  },
];
