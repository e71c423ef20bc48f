# DISTORT: every task of the repository is a target here. `make help` lists them.

SHELL := /bin/bash
.SHELLFLAGS := -euo pipefail -c
.DELETE_ON_ERROR:
.DEFAULT_GOAL := help

CONTROLLER_GEN_VERSION := v0.23.0
GOTESTSUM_VERSION := v1.13.0
GORELEASER_VERSION := v2.15.1
SYFT_VERSION := v1.57.2
CRANE_VERSION := v0.21.6
COSIGN_VERSION := v3.1.1
GOVULNCHECK_VERSION := v1.10.0
JAEGER_VERSION := v1.75.0

BIN := $(CURDIR)/bin
MODULES := api nvmeof manager agent csi
WORKSPACE := $(MODULES:%=modules/%) e2e hack/tools
GO_TEST_FLAGS ?= -race
CHART := charts/distort

# Lab, tools, images and the lab's sidecars are compiled with one set of flags, so that
# Go's cache holds each package once. Only the race detector needs cgo.
export CGO_ENABLED := 0
export GOFLAGS := $(filter-out -trimpath,$(shell go env GOFLAGS)) -trimpath
RACE := $(if $(findstring -race,$(GO_TEST_FLAGS)),CGO_ENABLED=1)
# make lint runs go vet. As part of go test it would analyze every library once more.
GO_TEST := $(RACE) go test -vet=off $(GO_TEST_FLAGS)
# Begins a command that needs kube-apiserver and etcd.
WITH_API_SERVER = KUBEBUILDER_ASSETS=$$($(BIN)/lab prepare --only envtest --print); export KUBEBUILDER_ASSETS;

# Tests with an API server leave a processor idle for minutes, so another target runs beside them.
TWO_AT_A_TIME = $(MAKE) --no-print-directory --jobs=2

# golangci-lint caches its findings with their absolute paths, and opens those files to apply its exclusions.
# So each path of a checkout has its own cache, which a fresh clone at that path finds again.
export GOLANGCI_LINT_CACHE := $(abspath $(or $(DISTORT_CACHE),$(HOME)/.cache/distort))/lint$(CURDIR)

# The version of Kubernetes in the lab and in the tests with an API server.
ifdef KUBERNETES
export DISTORT_KUBERNETES := $(KUBERNETES)
endif

# The guests' version of Linux (6.1, 6.12, 6.18 or newest), and further parameters of their kernel.
ifdef KERNEL
export DISTORT_KERNEL := $(KERNEL)
endif
ifdef KERNEL_ARGS
export DISTORT_KERNEL_ARGS := $(KERNEL_ARGS)
endif

# The processors of each guest: 1 or 2.
ifdef CPUS
export DISTORT_CPUS := $(CPUS)
endif

# The backends that the lab's scenarios run for, and the release that the suite upgrade starts from.
ifdef BACKENDS
export DISTORT_BACKENDS := $(BACKENDS)
endif
ifdef FROM
export DISTORT_RELEASE := $(FROM)
endif

# The seed of soak and walk, also where they run among other tests, the length of the walk, and its scenarios.
ifdef SEED
export DISTORT_SOAK_SEED := $(SEED)
export DISTORT_WALK_SEED := $(SEED)
endif
ifdef STEPS
export DISTORT_WALK_STEPS := $(STEPS)
endif
ifdef INTERRUPT
export DISTORT_WALK_INTERRUPT := $(value INTERRUPT)
endif

# A built or installed SPDK, for the images, the lab and the conformance suite.
ifdef SPDK_DIR
export DISTORT_SPDK_DIR := $(shell realpath -m "$(SPDK_DIR:~/%=$(HOME)/%)")
endif

##@ General

.PHONY: help
help: ## List the targets
	@awk 'BEGIN {FS = ":.*## "} \
	  /^##@ / {printf "\n\033[1m%s\033[0m\n", substr($$0, 5)} \
	  /^[a-zA-Z0-9_%-]+:.*## / {printf "  %-18s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

##@ The main job

.PHONY: demo
demo: preflight $(BIN)/lab ## A PVC becomes a mounted NVMe-oF volume in a lab of virtual machines (KEEP=1 keeps it)
	$(BIN)/lab demo

# Only the values go to the standard output.
.PHONY: images
images: ## Build the images and print their Helm values (REGISTRY=host/path pushes, OUTPUT=dir writes archives; SPDK_DIR=dir adds SPDK; PLATFORMS=, REFRESH=1)
	@go run ./hack/tools/cmd/images --registry="$(REGISTRY)" --output="$(OUTPUT:~/%=$(HOME)/%)" --platforms="$(PLATFORMS)" --spdk-dir="$(DISTORT_SPDK_DIR)" $(if $(REFRESH),--refresh-bases)

.PHONY: e2e e2e-fast
e2e: preflight $(BIN)/lab ## Run or resume all suites, each in its lab (SUITES=fence,mainflow: some; BACKENDS=partition,zvol; LAB=full; FRESH=1; KUBERNETES=1.31; SPDK_DIR=dir: spdk too)
	$(BIN)/lab e2e $(if $(SUITES),--suites="$(SUITES)") $(if $(LAB),--lab=$(LAB)) $(if $(FRESH),--fresh)
e2e-fast: LAB = fast
e2e-fast: e2e ## Run or resume the suites of the fast lab, whose guests have no kubelet

.PHONY: soak
soak: preflight $(BIN)/lab ## Check every write while a seeded schedule of faults runs in the fast lab (SEED=1, FAULTS=8, REPLICAS=2, POD_FAILOVER=1, LOCAL=1, SHARED=1, LIVE=1, CPUS=2, BACKENDS=partition,zvol)
	DISTORT_SOAK_FAULTS=$(FAULTS) DISTORT_SOAK_REPLICAS=$(REPLICAS) DISTORT_SOAK_POD_FAILOVER=$(POD_FAILOVER) DISTORT_SOAK_LOCAL=$(LOCAL) DISTORT_SOAK_SHARED=$(SHARED) DISTORT_SOAK_LIVE=$(LIVE) $(BIN)/lab e2e --fresh --suites=soak -- -timeout=0

.PHONY: walk walk-memory
walk: preflight $(BIN)/lab ## Take volumes through a seeded sequence of features in the fast lab (SEED=1, STEPS=20, INTERRUPT=regexp)
	$(BIN)/lab e2e --fresh --suites=walk -- -timeout=0
walk-memory: $(BIN)/lab ## The same with storage in memory, until every ordered pair of steps and every interruption is covered (SEED=1, STEPS=, INTERRUPT=regexp)
	$(WITH_API_SERVER) go test -vet=off -count=1 -timeout=0 -v ./e2e/walk

.PHONY: e2e-upstream
e2e-upstream: $(BIN)/lab ## Run or resume Kubernetes' external storage suite in the lab, or in the cluster of KUBECONFIG (BACKEND=kernel|lvm-thin|replicated|spdk|zfs|nfs, FOCUS=regexp, PARALLEL=3, LAB=fast, FRESH=1)
	$(BIN)/lab upstream $(if $(BACKEND),--backend=$(BACKEND)) --focus="$${FOCUS:-}" $(if $(PARALLEL),--parallel=$(PARALLEL)) $(if $(filter fast,$(LAB)),--fast) $(if $(FRESH),--fresh)

.PHONY: lab-up lab-down lab-status
lab-up: preflight $(BIN)/lab ## Start the lab with DISTORT installed and leave it running; bin/ gets lab, kubectl and helm (LAB=fast; STORAGE_NODES=2)
	$(BIN)/lab up $(if $(filter fast,$(LAB)),--fast) $(if $(STORAGE_NODES),--storage-nodes=$(STORAGE_NODES))
lab-down: $(BIN)/lab ## Stop the lab
	$(BIN)/lab down
lab-status: $(BIN)/lab ## Show what of the lab is running
	$(BIN)/lab status

.PHONY: kind kind-down
kind: ## Install DISTORT in a kind cluster and check it (KEEP=1 keeps it; KIND_IMAGE=kindest/node:TAG)
	@go run ./e2e/cmd/preflight kind
	@hack/retry go build -o $(BIN)/distort-kind ./e2e/cmd/kind
	$(BIN)/distort-kind
kind-down: ## Delete the kind cluster and its loop device
	go run ./e2e/cmd/kind down

.PHONY: preflight $(BIN)/lab
preflight:
	@hack/progress "compiling the check of this machine" go run ./e2e/cmd/preflight
$(BIN)/lab:
	@hack/progress "compiling the lab and the libraries of Kubernetes, which takes minutes the first time" hack/retry go build -o $@ ./e2e/cmd/lab

##@ Development

.PHONY: build
build: ## Build the programs into bin/
	@for m in manager agent csi; do \
	  echo "build bin/distort-$$m"; \
	  go build -o $(BIN)/ ./modules/$$m/cmd/distort-$$m; \
	done
	@rm -f $(BIN)/kubectl-distort # may be a link into the lab's cache
	go build -o $(BIN)/ ./modules/nvmeof/cmd/nvmeofctl ./modules/manager/cmd/kubectl-distort

.PHONY: plugin-cross
plugin-cross: ## Build kubectl-distort for macOS and Windows into bin/
	GOOS=darwin GOARCH=arm64 go build -o $(BIN)/darwin/ ./modules/manager/cmd/kubectl-distort
	GOOS=windows GOARCH=amd64 go build -o $(BIN)/windows/ ./modules/manager/cmd/kubectl-distort

.PHONY: generate
generate: $(BIN)/controller-gen ## Regenerate deepcopy, CRDs, the chart's copies of them and of its values, the files that programs share, and docs/reference
	hack/copies
	cd modules/api && $(BIN)/controller-gen object paths=./v1alpha1/... && \
	  $(BIN)/controller-gen crd:allowDangerousTypes=true paths=./v1alpha1/... output:crd:dir=config/crd
	mkdir -p $(CHART)/files/crds
	rm -f $(CHART)/files/crds/*.yaml
	cp modules/api/config/crd/*.yaml $(CHART)/files/crds/
	cp $(CHART)/values.yaml $(CHART)/files/defaults.yaml
	rm -rf docs/reference
	go run ./hack/tools/cmd/reference
	go build -ldflags=-s -o $(BIN)/ $(foreach m,manager agent csi,./modules/$(m)/cmd/distort-$(m))
	hack/flags $(BIN)/distort-{manager,agent,csi} >docs/reference/flags.md

.PHONY: fmt
fmt: ## Format the Go code
	gofmt -w modules e2e hack

.PHONY: tidy
tidy: ## Tidy every go.mod, and raise the programs' dependencies to the versions of the workspace
	go run ./hack/tools/cmd/modules tidy

# Outside the workspace, which does not load while go.work and a go.mod disagree.
.PHONY: pin
pin: ## Require api and nvmeof at a commit or tag that has their current sources (after committing a change of them)
	cd hack/tools && GOWORK=off go run ./cmd/modules pin

##@ Checks

.PHONY: verify
verify: fetch verify-generated verify-format verify-modules verify-mains release-verify verify-security ## Fail on stale generated files, untidy modules, crossed boundaries, versions that disagree, and findings of gosec and govulncheck

.PHONY: verify-generated
verify-generated: $(BIN)/controller-gen
	@scratch=$$(mktemp -d); trap 'rm -rf "$$scratch"' EXIT; \
	cp -r modules/api "$$scratch/before"; cp -r $(CHART)/files "$$scratch/files"; cp -r docs/reference "$$scratch/reference"; \
	stale_copies=$$(hack/copies); [ -z "$$stale_copies" ] || echo "$$stale_copies"; \
	$(MAKE) --no-print-directory generate >/dev/null; \
	[ -z "$$stale_copies" ] && diff -r "$$scratch/before" modules/api && diff -r "$$scratch/files" $(CHART)/files && \
	  diff -r "$$scratch/reference" docs/reference || \
	  { echo "generated files were stale; they are regenerated now: commit them" >&2; exit 1; }

.PHONY: verify-format
verify-format:
	@out=$$(gofmt -l modules e2e hack); [ -z "$$out" ] || { echo "not formatted (make fmt): $$out" >&2; exit 1; }

.PHONY: verify-modules
verify-modules:
	hack/retry go run ./hack/tools/cmd/modules tidy --diff

.PHONY: verify-mains
verify-mains:
	@for f in modules/*/cmd/*/main.go e2e/cmd/*/main.go hack/tools/cmd/*/main.go; do \
	  lines=$$(wc -l < $$f); [ $$lines -lt 40 ] || { echo "$$f has $$lines lines, a main.go stays under 40" >&2; exit 1; }; \
	done

VULNDB ?= https://vuln.go.dev

.PHONY: verify-security
verify-security: $(BIN)/golangci-lint $(BIN)/govulncheck
	$(BIN)/golangci-lint run --config .gosec.yml $(MODULES:%=./modules/%/...)
	hack/vulnerabilities $(VULNDB)

.PHONY: test
test: fetch unit ## What a contributor runs: unit and API server tests, csi-sanity, the chart and lint
	+$(TWO_AT_A_TIME) chart-test lint

.PHONY: test-all
test-all: fetch unit-all page-test ## As make test, with the race detector everywhere, every crash point, Helm 4 and a browser
	+$(TWO_AT_A_TIME) chart-test chart-test-helm4 lint

.PHONY: release-test
release-test: fetch ## What guards a release: standalone builds, go install and compatibility
	+$(TWO_AT_A_TIME) standalone install-test compat-test

.PHONY: lint
lint: $(BIN)/golangci-lint ## Run golangci-lint, with go vet, on every module
	hack/progress "golangci-lint reads all modules" $(BIN)/golangci-lint run $(WORKSPACE:%=./%/...)

# These have nothing to run without a lab, or without the tools of chart-test and page-test. make lint checks that they compile.
NOT_UNIT := e2e/suites/.*|e2e/chart|e2e/alerts|e2e/dashboard
# These take longest. They start first, and the others are linked and run meanwhile.
CRASH_TESTS := ./modules/manager/internal/app ./modules/agent/internal/controller/crashtest
CSI_TESTS := $(addprefix ./modules/csi/internal/,controller node app)
# $(call packages,KIND) are those that hack/packages lists.
packages = $$(hack/packages $(1) $(WORKSPACE:%=./%/...) | grep -vE '/($(NOT_UNIT))$$')
# No result comes from Go's cache, which knows neither the programs that a test builds nor the files of other modules.
GOTESTSUM = $(BIN)/gotestsum --format pkgname-and-test-fails --jsonfile $(BIN)/$@.json -- -count=1 -vet=off -timeout 1h -p $$(($$(nproc) + 1))
NO_RACE_FLAGS := $(filter-out -race,$(GO_TEST_FLAGS))
# The race detector compiles every library once more. That is faster without debug information, and without inlining in generated code.
FAST_COMPILE := -gcflags=all=-dwarf=false $(foreach p,api client-go,'-gcflags=k8s.io/$(p)/...=-dwarf=false -l')

# Compiler, linker, linter and API server trade memory for less garbage collection.
unit unit-all chart-test: export GOGC ?= 400
lint $(BIN)/lab: export GOGC ?= 200

# Without this, each test program of the race detector sleeps for a second when it ends.
unit-concurrent unit-race: export GORACE ?= atexit_sleep_ms=0

.PHONY: unit unit-all unit-tools unit-sequential unit-concurrent unit-crash unit-race
unit: unit-tools ## Run the tests of every module: concurrent packages with the race detector, and one crash for each call site
	+$(TWO_AT_A_TIME) unit-sequential unit-concurrent
	awk -f hack/crash-points.awk $(BIN)/unit-sequential.json $(BIN)/unit-concurrent.json
unit-all: unit-tools
	+$(TWO_AT_A_TIME) unit-crash unit-race
	awk -f hack/crash-points.awk $(BIN)/unit-crash.json
unit-tools: $(BIN)/gotestsum $(BIN)/lab
	$(BIN)/lab prepare --only sfdisk,envtest
unit-sequential:
	$(WITH_API_SERVER) packages=$(call packages,sequential); \
	$(GOTESTSUM) $(NO_RACE_FLAGS) -short $(CRASH_TESTS) $$packages
unit-concurrent:
	$(WITH_API_SERVER) packages=$(call packages,concurrent); \
	$(RACE) $(GOTESTSUM) $(GO_TEST_FLAGS) $(if $(RACE),$(FAST_COMPILE)) -short $(CSI_TESTS) $$packages
# The crash-point tests start their program thousands of times. The race detector makes them several times
# slower, and watches the same code in the other tests. make crash-points runs them with it.
unit-crash:
	$(WITH_API_SERVER) \
	$(GOTESTSUM) $(NO_RACE_FLAGS) -run '^TestCrashPoints$$' $(CRASH_TESTS)
unit-race:
	$(WITH_API_SERVER) packages=$(call packages,all); \
	$(RACE) $(GOTESTSUM) $(GO_TEST_FLAGS) -skip '^TestCrashPoints$$' $(CRASH_TESTS) $$packages

FUZZTIME ?= 10m

.PHONY: fuzz
fuzz: ## Run every fuzz target for FUZZTIME (FUZZ=pattern: those whose file or name matches)
	hack/fuzz $(FUZZTIME) '$(FUZZ)'

# The number of states is bounded, but a slow machine takes over an hour for them.
.PHONY: fence-model
fence-model: ## Check the attachment protocol exhaustively, and replicas under random faults, deeper than make test does
	go test -count=1 -v -timeout 60m -run TestModel ./modules/csi/internal/node/mirror -seeds 3000
	FENCE_MODEL_DEEP=1 go test -count=1 -v -timeout 0 -run TestFenceModel ./modules/agent/internal/controller/attachment/fencemodel

.PHONY: conformance
ifdef SPDK_DIR
conformance: export PATH := $(DISTORT_SPDK_DIR)/build/bin:$(DISTORT_SPDK_DIR)/bin:$(PATH)
conformance: export LD_LIBRARY_PATH := $(DISTORT_SPDK_DIR)/build/lib:$(DISTORT_SPDK_DIR)/dpdk/build/lib:$(DISTORT_SPDK_DIR)/lib$(LD_LIBRARY_PATH:%=:%)
endif
conformance: ## Run the targets' conformance suite: kernel model, SPDK fake, and the real nvmf_tgt of SPDK_DIR or PATH (STEPS=5000: that many random steps)
	@[ -z "$(DISTORT_SPDK_DIR)" ] || [ -x "$(DISTORT_SPDK_DIR)/build/bin/nvmf_tgt" ] || [ -x "$(DISTORT_SPDK_DIR)/bin/nvmf_tgt" ] || \
	  { echo 'SPDK_DIR "$(SPDK_DIR)": must be a built or installed SPDK, with build/bin/nvmf_tgt or bin/nvmf_tgt in it' >&2; exit 1; }
	$(GO_TEST) -count=1 -v -run 'Conforms|TestReal|TestFakeAnswers' ./modules/nvmeof/kernel ./modules/nvmeof/nvmeoftest/spdkfake
	$(GO_TEST) -count=1 -v -timeout 1h ./modules/nvmeof/spdk/...
	$(if $(STEPS),go test -count=1 -v -timeout 3h -run RandomSequences ./modules/nvmeof/spdk/lvol -steps $(STEPS))

.PHONY: trace-test
trace-test: $(BIN)/lab ## Take a volume through its life with the real programs and check their spans (part of make test)
	$(WITH_API_SERVER) \
	$(GO_TEST) -count=1 -v ./e2e/traces

.PHONY: jaeger-test
jaeger-test: $(BIN)/lab $(BIN)/jaeger-$(JAEGER_VERSION) ## Export the programs' spans to a real Jaeger, and read them back with kubectl distort trace
	$(WITH_API_SERVER) \
	DISTORT_JAEGER=$(BIN)/jaeger-$(JAEGER_VERSION) $(GO_TEST) -count=1 -v -run Jaeger ./e2e/traces

.PHONY: bench
bench: $(BIN)/lab ## Measure the control plane beside its baselines, and write docs/performance.md (SCALE=100,10k,100k existing volumes)
	go test -run NONE -bench 'Decide|Place|Call' -benchmem ./modules/manager/internal/scheduler/... ./modules/nvmeof/spdk/lvol
	$(WITH_API_SERVER) \
	go test -count=1 -v -timeout 3h -run TestMeasure ./e2e/bench -args -measure $(if $(SCALE),-scale=$(SCALE)) $(BENCH_ARGS)

.PHONY: bench-data
bench-data: $(BIN)/lab ## Measure each backend beside the same by hand, in the fast lab; write docs/performance-data.md (RUN=Replicated: some tests; VOLUMES=100)
	DISTORT_MEASURE=1 DISTORT_BENCH_VOLUMES=$(VOLUMES) $(BIN)/lab e2e --suites=speed -- -timeout=8h $(if $(RUN),-run '$(RUN)')
	$(if $(RUN),,$(MAKE) bench-amplification && $(MAKE) bench-drbd CPUS=1 && $(MAKE) bench-drbd CPUS=2)

.PHONY: bench-amplification
bench-amplification: $(BIN)/lab ## Count what one request causes on the fabric and at the drives; part of bench-data
	DISTORT_MEASURE=1 $(BIN)/lab e2e --fresh --suites=amplification

.PHONY: bench-drbd
bench-drbd: $(BIN)/lab ## Measure two replicas beside DRBD, with fio and pgbench; part of bench-data (CPUS=2)
	DISTORT_MEASURE=1 $(BIN)/lab e2e --fresh --suites=drbd

.PHONY: bench-cluster
bench-cluster: $(BIN)/lab ## Compare StorageClasses of any driver in the cluster of KUBECONFIG (CLASSES=a,b; SIZE=1Gi, BURST=30, TURNS=3, RUNTIME=15s, FIO_IMAGE=name)
	@$(BIN)/lab bench-cluster --classes="$(CLASSES)" $(SIZE:%=--size=%) $(BURST:%=--burst=%) $(TURNS:%=--turns=%) $(RUNTIME:%=--runtime=%) $(FIO_IMAGE:%=--image=%)

.PHONY: page-test
page-test: $(BIN)/lab ## Test the dashboard and the demo's trace page in a headless Chromium, with screenshots in bin/screenshots (part of make test-all)
	$(BIN)/lab prepare --only browser
	$(WITH_API_SERVER) \
	DISTORT_CHROMIUM=chromium-headless-shell go test -vet=off $(NO_RACE_FLAGS) -count=1 -timeout 30m -v -run InABrowser ./e2e/internal/measure/otlp ./e2e/dashboard

.PHONY: pictures
pictures: $(BIN)/lab ## Make docs/traces.png of the page that the last make demo left, without its index
	$(BIN)/lab prepare --only browser
	page=$${DISTORT_LAB_DIR:-$${DISTORT_CACHE:-$$HOME/.cache/distort}/lab}/logs/traces.html; \
	sed 's/<ol/<ol hidden/' "$$page" >$(BIN)/traces.html; \
	chromium-headless-shell $$([ $$EUID != 0 ] || echo --no-sandbox) --disable-gpu --disable-background-networking --hide-scrollbars \
	  --window-size=1200,1400 --screenshot=docs/traces.png "file://$(BIN)/traces.html"

.PHONY: docs-test
docs-test: $(BIN)/lab ## Check the commands and manifests of docs: names, kinds, rules, and the tutorial beside the demo (part of make test)
	$(WITH_API_SERVER) \
	$(GO_TEST) -count=1 -v -run 'Pages|Exist|Document|Tutorial|Manifests|Link|Reference' \
	  ./e2e/docs ./e2e/apiserver ./e2e/internal/repo ./hack/tools/internal/reference ./modules/csi/internal/request

.PHONY: site
site: $(BIN)/lab ## Make a site of docs, with navigation and search, in dist/site
	$(BIN)/lab prepare --only mkdocs
	PYTHONDONTWRITEBYTECODE=1 mkdocs build

.PHONY: csi-sanity
csi-sanity: $(BIN)/lab ## Run csi-sanity against distort-csi (part of make test)
	$(WITH_API_SERVER) \
	$(GO_TEST) -count=1 -v -run TestSanity ./modules/csi/internal/app

.PHONY: crash-points
crash-points: $(BIN)/lab ## Kill agent and manager at every effect of every flow: points, leaks, double uses
	@$(WITH_API_SERVER) \
	log=$$(mktemp); trap 'rm -f "$$log"' EXIT; failed=0; \
	$(GO_TEST) -count=1 -timeout 30m -v -run '^TestCrashPoints' \
	  ./modules/agent/... ./modules/manager/... >"$$log" 2>&1 || failed=1; \
	[ $$failed = 0 ] || grep -E '^ *(--- FAIL|FAIL|[a-z_]+_test\.go:)|panic' "$$log" || cat "$$log"; \
	awk -f hack/crash-points.awk "$$log" || failed=1; \
	exit $$failed

.PHONY: standalone
standalone: ## Build and vet each module with GOWORK=off, as its users will
	hack/retry go run ./hack/tools/cmd/modules standalone --build-only

.PHONY: standalone-test
standalone-test: $(BIN)/lab ## As standalone, and run the tests too
	$(BIN)/lab prepare --only sfdisk
	$(WITH_API_SERVER) \
	go run ./hack/tools/cmd/modules standalone

.PHONY: install-test
install-test: ## go install every program at HEAD from a bare clone, outside the checkout (part of make release-test)
	hack/retry go run ./hack/tools/cmd/modules install-test

.PHONY: compat-test
compat-test: ## Fail when Go API, fields, flags, parameters, metrics, chart values or JSON output of a released commit are gone (part of make release-test)
	hack/retry go run ./hack/tools/cmd/release compat

.PHONY: chart-test chart-test-helm4
chart-test: $(BIN)/helm $(BIN)/promtool ## Lint, render, install, upgrade and uninstall the chart on a real API server, and fire its alerts
	$(WITH_API_SERVER) \
	DISTORT_HELM=$(BIN)/helm DISTORT_PROMTOOL=$(BIN)/promtool go test -vet=off $(NO_RACE_FLAGS) -count=1 -timeout 20m ./e2e/chart ./e2e/alerts
chart-test-helm4: $(BIN)/helm4 ## The chart's tests with Helm 4 (part of make test-all)
	$(WITH_API_SERVER) \
	DISTORT_HELM=$(BIN)/helm4 go test -vet=off $(NO_RACE_FLAGS) -count=1 -timeout 20m ./e2e/chart

##@ Release

.PHONY: release-list
release-list: ## List what is released by itself: version, last tag, and whether it changed since
	@go run ./hack/tools/cmd/release list

.PHONY: release-verify
release-verify: ## Fail when boundaries are crossed, pins are stale, or versions, chart, changelogs and tags disagree (TAG=modules/api/v0.2.0: check that tag too)
	go run ./hack/tools/cmd/release verify$(if $(TAG), --tag=$(TAG))

.PHONY: release-apidiff
release-apidiff: fetch ## Fail on a break of the Go API since the last tags (BASE=revision: since that)
	go run ./hack/tools/cmd/release apidiff$(if $(BASE), --base=$(BASE))

.PHONY: release-record
release-record: ## Record what the new commits of releases.yaml offer, for make compat-test, and the values of their charts
	go run ./hack/tools/cmd/release record

# RELEASE_TOOLS= takes them from the PATH instead of compiling them.
RELEASE_TOOLS ?= $(BIN)/goreleaser $(BIN)/syft $(BIN)/crane $(BIN)/cosign

.PHONY: release-publish
release-publish: $(RELEASE_TOOLS) $(BIN)/helm ## Publish TAG, which exists and is checked out (the release workflow does this)
	PATH=$(BIN):$$PATH hack/publish $(TAG)

.PHONY: release-rehearsal
release-rehearsal: $(RELEASE_TOOLS) $(BIN)/helm ## Release every train of HEAD to a registry on the loopback, check what came out, and leave it in dist/ (REHEARSAL_PLATFORMS=linux/amd64: one platform)
	PATH=$(BIN):$$PATH hack/rehearse

##@ Tools

# A tool's version is part of its stamp, so that raising one rebuilds it.
define tool
$(BIN)/$(1): $(BIN)/.$(1)-$(3)
$(BIN)/.$(1)-$(3):
	@mkdir -p $(BIN) && rm -f $(BIN)/.$(1)-*
	GOWORK=off GOBIN=$(BIN) hack/retry go install $(2)@$(3)
	@touch $$@
endef
$(eval $(call tool,controller-gen,sigs.k8s.io/controller-tools/cmd/controller-gen,$(CONTROLLER_GEN_VERSION)))
$(eval $(call tool,gotestsum,gotest.tools/gotestsum,$(GOTESTSUM_VERSION)))
$(eval $(call tool,govulncheck,golang.org/x/vuln/cmd/govulncheck,$(GOVULNCHECK_VERSION)))
$(eval $(call tool,goreleaser,github.com/goreleaser/goreleaser/v2,$(GORELEASER_VERSION)))
$(eval $(call tool,syft,github.com/anchore/syft/cmd/syft,$(SYFT_VERSION)))
$(eval $(call tool,crane,github.com/google/go-containerregistry/cmd/crane,$(CRANE_VERSION)))
$(eval $(call tool,cosign,github.com/sigstore/cosign/v3/cmd/cosign,$(COSIGN_VERSION)))

# These come built from conda-forge or Debian, or are compiled, into the lab's cache.
PREPARED := $(addprefix $(BIN)/,golangci-lint helm helm4 promtool)
.PHONY: $(PREPARED)
$(PREPARED): $(BIN)/%: $(BIN)/lab
	@dir=$$($< prepare --only $* --print); ln -sf "$$dir/$(*:helm4=helm)" $@

# go install refuses the replace line of Jaeger's go.mod: it is built as another module's tool.
$(BIN)/jaeger-%:
	dir=$$(mktemp -d); trap 'rm -rf "$$dir"' EXIT; cd "$$dir"; export GOWORK=off CGO_ENABLED=0; go mod init tool; \
	$(CURDIR)/hack/retry go get -tool github.com/jaegertracing/jaeger/cmd/jaeger@$*; \
	go build -trimpath -o $@ github.com/jaegertracing/jaeger/cmd/jaeger

# Everything after it finds the modules in Go's cache: one place has to bear a
# network that fails.
.PHONY: fetch
fetch: ## Fetch the Go modules that building and testing need, again when the network fails
	@hack/retry go list -deps -test -f '{{with ""}}{{end}}' $(WORKSPACE:%=./%/...)

.PHONY: tools
tools: $(PREPARED) $(BIN)/controller-gen $(BIN)/gotestsum ## Install the tools into bin/

.PHONY: clean
clean: ## Remove bin/ (downloads and the lab's cache stay)
	rm -rf $(BIN)
