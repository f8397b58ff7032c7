# In 0.1.0 one image held both programs. hack/test/e2e/install names the daemon's own image.
agentImage:
  repository: localhost/taudaemon
