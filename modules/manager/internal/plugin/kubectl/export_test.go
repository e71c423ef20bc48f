package kubectl

// RunAt is Run with a clock.
var RunAt = run
