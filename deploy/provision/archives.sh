# The archives that provision.sh copies from the laptop to the servers. They are in the current directory or in dist/release.
releases=$deploy/../dist/release

# Sets $archive to the path of the file named $1. Fails if there is no such file.
find_archive() {
  archive=./$1
  [ -f "$archive" ] || archive=$releases/$1
  [ -f "$archive" ]
}

# Sets $archive to Chasqui's archive for the processor $1.
find_chasqui() {
  find_archive "chasqui-linux-$1.tar.gz" ||
    refuse "$name needs chasqui-linux-$1.tar.gz. Copy it to this directory, or build it: npm run release -- linux-$1.tar"
}

# Sets $archive to the release of ZooKeeper that zookeeper.sha512 names, and downloads it if it is missing.
find_zookeeper() {
  read -r checksum file < "$deploy/provision/zookeeper.sha512"
  find_archive "$file" || download_zookeeper

  if command -v sha512sum > /dev/null; then
    found=$(sha512sum < "$archive")
  else
    found=$(shasum -a 512 < "$archive")
  fi
  [ "${found%% *}" = "$checksum" ] || refuse "$archive has the wrong checksum. Delete it, and run this command again."
}

download_zookeeper() {
  release=${file#apache-}
  release=${release%-bin.tar.gz}
  echo "Downloading $file"

  # The first site is faster, but has only the newest releases.
  for site in https://dlcdn.apache.org https://archive.apache.org/dist; do
    url=$site/zookeeper/$release/$file
    if curl -fsL --connect-timeout 30 --max-time 1800 -o "$work/download" "$url"; then
      mkdir -p "$releases"
      mv "$work/download" "$archive"
      return
    fi
  done
  refuse "could not download $url. Copy that file to this directory."
}
