# This is what kubectl tau resume --incident does. The incident is in status.quarantine.incident.
kubectl annotate td eth-usd --overwrite --field-manager=taudaemon-cli taudaemon.io/verb="$(date +%s) resume q4711"
# Without access to the cluster, put the same annotation into git. It is delivered once, so it does
# nothing later.
