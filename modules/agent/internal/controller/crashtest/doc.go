// Package crashtest kills the agent at every effect of every flow, and checks that the next agent
// finishes the flow without a leak or a double use. It has only tests.
package crashtest
