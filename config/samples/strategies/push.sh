#!/bin/sh
# Pushes a proposal to taud, and prints the reply.
#
#   TOKEN_FILE=webhook-token ./push.sh long "the moon is full"
#
# The first argument is long, flat or keep. curl retries if the daemon is unreachable. The id makes
# the request idempotent.
set -eu
printf 'Authorization: Bearer %s' "$(cat "${TOKEN_FILE:-token}")" |
  curl --silent --show-error --fail-with-body --retry 5 --retry-connrefused --header @- \
    --data-urlencode "want=$1" --data-urlencode "why=${2:-}" --data "id=$(date +%s)-$$" "${INBOX:-http://127.0.0.1:8081}"
