# Both agents sell and stop buying, even while no operator runs. kubectl tau kill-switch Off lets them buy again.
kubectl annotate riskpolicy default --overwrite --field-manager=taudaemon-cli taudaemon.io/kill-switch="Flatten $(date +%s)"
