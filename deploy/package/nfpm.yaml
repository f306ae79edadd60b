# scripts/dist.sh gives the variables.
name: polyreme
version: ${VERSION}
arch: ${ARCH}
section: database
maintainer: The Polyreme authors
license: Apache-2.0
description: |
  replicated database that speaks the PostgreSQL protocol
  Every node keeps a full copy of the data, and a Raft log orders the writes.
  psql and the drivers of PostgreSQL connect to any node.
contents:
  - {src: "${ROOT}/bin/polyreme", dst: /usr/bin/polyreme, expand: true}
  - {src: "${ROOT}/share/man/man1/polyreme.1.gz", dst: /usr/share/man/man1/polyreme.1.gz, expand: true}
  - {src: "${ROOT}/share/bash-completion/completions/polyreme", dst: /usr/share/bash-completion/completions/polyreme, expand: true}
  - {src: "${ROOT}/share/fish/vendor_completions.d/polyreme.fish", dst: /usr/share/fish/vendor_completions.d/polyreme.fish, expand: true}
  - {src: "${ROOT}/share/zsh/site-functions/_polyreme", dst: /usr/share/zsh/vendor-completions/_polyreme, expand: true, packager: deb}
  - {src: "${ROOT}/share/zsh/site-functions/_polyreme", dst: /usr/share/zsh/site-functions/_polyreme, expand: true, packager: rpm}
  - {src: "${ROOT}/share/doc/polyreme", dst: /usr/share/doc/polyreme, type: tree, expand: true}
  - {src: deploy/package/polyreme.service, dst: /usr/lib/systemd/system/polyreme.service, file_info: {mode: 0644}}
  - {src: deploy/package/polyreme.conf, dst: /etc/polyreme/polyreme.conf, type: config|noreplace, file_info: {mode: 0644}}
  - {src: deploy/package/environment, dst: /etc/polyreme/environment, type: config|noreplace, file_info: {mode: 0600}}
scripts:
  postinstall: deploy/package/postinstall.sh
  preremove: deploy/package/preremove.sh
overrides:
  deb: {depends: [passwd], suggests: [postgresql-client]}
  rpm: {depends: [shadow-utils]}
