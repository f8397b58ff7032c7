# Builds the images of the end-to-end tests, and installs the operator and the price feeds. The
# scripts of this folder source this file in the top folder, after hack/lib.sh.
# shellcheck shell=bash

# build_images [FILE=/path/in/image...] makes bin/taudaemon.tar, the operator's image, and
# bin/taud.tar, the daemon's, with the given files added.
build_images() {
  make --no-print-directory build
  hack/image/build bin/taudaemon.tar localhost/taudaemon:dev bin/manager=/manager
  hack/image/build bin/taud.tar localhost/taud:dev bin/taud=/taud "$@"
}

# build_feed makes bin/pricefeed.tar, the image of the price feeds.
build_feed() { hack/image/build bin/pricefeed.tar localhost/pricefeed:dev daemon/test/fake/feed=/pricefeed; }

# build_double makes bin/faketau.tar, the image of a stand-in for the Tau binary, and the same
# files in bin/faketau-root. bin/faketau-next.tar has another build. The real binary may not be shipped.
# Like it, the stand-in starts slowly, and needs a loader, libc and a library in /usr/lib/tau.
# Building it needs gcc.
build_double() {
  local source=daemon/test/faketau tree=bin/faketau-root file files=()
  rm -rf $tree
  mkdir -p $tree/usr/{bin,lib/tau,libexec}
  go build -ldflags "-s -w" -o $tree/usr/libexec/tau ./$source
  gcc -shared -fPIC -o $tree/usr/lib/tau/libfaketau.so $source/image/library.c
  gcc -o $tree/usr/bin/tau $source/image/launcher.c -L$tree/usr/lib/tau -lfaketau -Wl,-rpath,/usr/lib/tau
  cp -L /usr/bin/sh /usr/bin/cp $tree/usr/bin/ # for the Job of sample 15
  ldd $tree/usr/bin/{tau,sh,cp} | grep -o '/[^ ]* (' | tr -d ' (' | sort -u | xargs cp -L --parents -t $tree
  chmod -R a+rX $tree
  while read -r file; do files+=("$tree/$file=/$file"); done < <(find $tree -type f -printf '%P\n' | sort)
  hack/image/build bin/faketau.tar registry.example/tau:695728b9 "${files[@]}"
  gcc -O1 -o bin/faketau-next $source/image/launcher.c -L$tree/usr/lib/tau -lfaketau -Wl,-rpath,/usr/lib/tau
  hack/image/build bin/faketau-next.tar registry.example/tau:next "${files[@]/#$tree\/usr\/bin\/tau=/bin/faketau-next=}"
}

# install_operator installs the operator without Helm.
install_operator() {
  kubectl apply --server-side --force-conflicts -k config/default >/dev/null
  kubectl -n taudaemon-system rollout status deployment/taudaemon-manager --timeout=120s >/dev/null
}

# install_feeds installs the price feeds.
install_feeds() {
  kubectl apply --server-side -f controllers/test/e2e/feeds.yaml >/dev/null
  local f
  for f in a b c; do kubectl -n feeds rollout status "deployment/feed-$f" --timeout=120s >/dev/null; done
}
