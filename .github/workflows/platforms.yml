# Runs `npm run test:platform` every week. Each job's summary has a row for docs/reference/support.md, for a maintainer to commit.
name: platforms

on:
  schedule:
    - cron: '43 3 * * 6'
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: platforms

defaults:
  run:
    # With pipefail, so that `tee` hides no failure.
    shell: bash

jobs:
  platform:
    name: ${{ matrix.image || matrix.runner }}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        include:
          - { runner: ubuntu-22.04, image: '' }
          - { runner: ubuntu-24.04, image: '' }
          - { runner: ubuntu-24.04, image: 'rockylinux/rockylinux:9' }
    env:
      # The server's address and the virtual IP are in a network that exists only on the runner.
      ADDRESS: 203.0.113.11
      SUBNET: 203.0.113.0/24
      VIP: 203.0.113.200/24
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - run: npm run build

      - name: Make the runner itself the server
        if: matrix.image == ''
        run: |
          # The runner's image has whole toolchains here, which each new account would get.
          sudo find /etc/skel -mindepth 1 -maxdepth 1 ! -name .bashrc ! -name .profile -exec rm -rf {} +
          # These would set the runner's own directories for every login.
          sudo sed -i '/^XDG_/d' /etc/environment
          sudo apt-get -q update
          sudo DEBIAN_FRONTEND=noninteractive apt-get -qy install acl openssh-server
          # With a default ACL, sshd would reject the keys in new home directories.
          sudo setfacl -k /home
          sudo ssh-keygen -A
          sudo systemctl start ssh
          sudo ip link add cluster0 type veth peer name cluster1
          sudo ip address add "$ADDRESS/24" dev cluster0
          sudo ip link set cluster0 up
          sudo ip link set cluster1 up

      - name: Start a container with systemd as the server
        if: matrix.image != ''
        env:
          IMAGE: ${{ matrix.image }}
        run: |
          # Ubuntu's AppArmor profile also confines the container's unix_chkpwd, which then fails every login.
          if [ -e /etc/apparmor.d/unix-chkpwd ]; then sudo apparmor_parser -R /etc/apparmor.d/unix-chkpwd || true; fi
          docker build --tag server - <<END
          FROM $IMAGE
          ENV container=docker
          RUN dnf -y install systemd dbus openssh-server sudo && systemctl enable sshd
          CMD ["/usr/lib/systemd/systemd"]
          END
          docker network create --subnet "$SUBNET" cluster
          docker run --detach --name server --hostname server --network cluster --ip "$ADDRESS" \
            --privileged --cgroupns private --tmpfs /run:exec,mode=755 server
          timeout 120 sh -c 'until docker exec server systemctl is-active --quiet sshd &&
            docker exec server test ! -e /run/nologin; do sleep 1; done'

      - name: Add a login with sudo, and write the inventory
        env:
          AS_ROOT: ${{ matrix.image == '' && 'sudo' || 'docker exec --interactive server' }}
        run: |
          mkdir -p ~/.ssh
          ssh-keygen -q -t ed25519 -N '' -f ~/.ssh/platform
          read -ra as_root <<<"$AS_ROOT"
          "${as_root[@]}" sh -e <<END
          useradd -m -s /bin/bash -p '*' tester
          echo 'tester ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/tester
          chmod 440 /etc/sudoers.d/tester
          install -d -o tester -m 700 /home/tester/.ssh
          echo '$(cat ~/.ssh/platform.pub)' >/home/tester/.ssh/authorized_keys
          chmod 644 /home/tester/.ssh/authorized_keys
          END
          cat >"$RUNNER_TEMP/hosts.yml" <<END
          all:
            hosts:
              server:
                ansible_host: $ADDRESS
                ansible_user: tester
                ansible_ssh_private_key_file: $HOME/.ssh/platform
                ts_play_disposable: true
          END

      - name: Test the platform
        run: npm run test:platform -- -i "$RUNNER_TEMP/hosts.yml" --accept-new --vip "$VIP" | tee "$RUNNER_TEMP/output"

      - name: Show the row
        if: ${{ !cancelled() }}
        run: |
          { echo '```'; grep '^| ' "$RUNNER_TEMP/output" || echo 'The tests did not start.'; echo '```'; } >>"$GITHUB_STEP_SUMMARY"
