# Both agents sell and stop buying, even while no operator runs. Remove the annotation to let them buy again.
kubectl annotate riskpolicy default --overwrite --field-manager=taudaemon-cli taudaemon.io/kill-switch=Flatten
