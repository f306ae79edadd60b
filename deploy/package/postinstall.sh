#!/bin/sh
# The service is neither started nor restarted: its first start decides which cluster it belongs to, and an upgrade goes
# node by node.
set -e
if ! getent passwd polyreme >/dev/null; then
  useradd --system --user-group --home-dir /var/lib/polyreme --shell /usr/sbin/nologin polyreme
fi
[ -d /var/lib/polyreme ] || install -d -m 700 -o polyreme -g polyreme /var/lib/polyreme
if [ -d /run/systemd/system ]; then
  systemctl daemon-reload
fi
