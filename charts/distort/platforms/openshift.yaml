platform:
  openShift: true
seLinuxMount: true
# These values are rendered in a test, and have not been run on the platform.
