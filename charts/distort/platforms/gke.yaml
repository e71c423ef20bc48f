# For Standard clusters with Ubuntu nodes. Autopilot admits no privileged pods. For local SSDs, add gke-local-ssd.yaml.
platform:
  criticalPodsQuota: true
# These values are rendered in a test, and have not been run on the platform.
