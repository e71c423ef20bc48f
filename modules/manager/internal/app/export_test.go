package app

// NewManager and AddControllers are the two halves of New, for tests that observe the
// informers and the work queues.
var (
	NewManager     = newManager
	AddControllers = addControllers
)
