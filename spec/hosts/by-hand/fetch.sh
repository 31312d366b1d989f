# Downloads the packages of HAProxy and Keepalived for hosts of a release, with what they need in addition to the installed
# packages. On the controller: fetch.sh RELEASE STATUS FOLDER [OTHER PACKAGES [APT COMMAND]].
# STATUS is a copy of a host's /var/lib/dpkg/status.
set -eu
release=$1 status=$2 folder=$3
mkdir -p "$folder/lists/partial" "$folder/cache/archives/partial" "$folder/parts"
mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' | grep -v security | grep -m 1 debian)
echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg check-valid-until=no] $mirror $release main" >"$folder/sources.list"
own() {
  apt-get --quiet -o Dir::Etc::SourceList="$folder/sources.list" -o Dir::Etc::SourceParts="$folder/parts" \
    -o Dir::State::Lists="$folder/lists" -o Dir::State::status="$status" -o Dir::Cache="$folder/cache" \
    -o APT::Sandbox::User=root -o Acquire::Languages=none "$@"
}
own update
own "${5:-install}" --yes --no-install-recommends --download-only ${4:-haproxy keepalived}
mv "$folder"/cache/archives/*.deb "$folder"
rm -rf "$folder/lists" "$folder/cache" "$folder/parts" "$folder/sources.list"
