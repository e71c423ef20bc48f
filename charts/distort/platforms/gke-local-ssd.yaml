# All local SSDs of Google Cloud have the same serial number. Do not add this file to an installation that has volumes on one.
agent:
  sharedSerials: ["nvme_card*"]
# These values are rendered in a test, and have not been run on the platform.
