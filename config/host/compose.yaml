# Copy this file next to your manifests, and give each one a service. Then, in that folder:
#
#   mkdir -p data empty
#   TAUD_IMAGE=localhost/taud:dev OWNER=$(id -u):$(id -g) docker compose up --detach
#
# The containers have the host's network and paths, so taud status --all and the control commands work on
# the host. This needs Linux. Elsewhere, run them with docker compose exec.
x-agent: &agent
  build:
    # taud's own image has no interpreter for a strategy.
    dockerfile_inline: |
      FROM ${TAUD_IMAGE:?the image of taud} AS taud
      FROM python:3.13-slim
      COPY --from=taud /taud /usr/local/bin/taud
    context: ${PWD}/empty # not the folder itself, which has the keys
  user: ${OWNER:?the user and group that own this folder}
  working_dir: ${PWD}
  volumes:
  - ${PWD}:${PWD}:ro
  - ${PWD}/data:${PWD}/data
  tmpfs: [/tmp]
  network_mode: host # the dashboard and the inbox listen on 127.0.0.1
  init: true
  restart: unless-stopped
  stop_grace_period: 90s
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

services:
  agent:
    <<: *agent
    command: [taud, run, --config, agent.yaml]
  # live:
  #   <<: *agent
  #   command: [taud, run, --config, live.yaml]
