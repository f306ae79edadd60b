# Every target works on a fresh machine with Go, make and apt.
SHELL := bash
.SHELLFLAGS := -eu -o pipefail -c
export CGO_ENABLED := 0
# The binary, the tests and the linters compile each package once, since all use the same flags.
# make lint runs go vet on everything, so go test need not run it again, with other flags and another cache.
# The binary is stripped, so the compiler need not write what a debugger reads.
OWN_GOFLAGS := -trimpath -vet=off -gcflags=all=-dwarf=false
export GOFLAGS := $(filter-out $(OWN_GOFLAGS),$(shell go env GOFLAGS)) $(OWN_GOFLAGS)

# A Go with other Unicode tables does not build Polyreme (docs/decisions/0095), so it fetches the one that go.mod names.
GO_NAMED := go$(shell sed -n 's/^go //p' go.mod)
ifeq ($(filter $(basename $(GO_NAMED)).%,$(shell go env GOVERSION)),)
export GOTOOLCHAIN := $(GO_NAMED)
endif

BIN      := bin
TOOL     := go tool -modfile=tools/go.mod
RACEPKGS := ./raftlog/... ./cluster/... ./locks ./pgwire/... ./snapshot/... ./internal/memnet
FUZZTIME ?= 20s
REF      ?= main
PREFIX   ?= /usr/local
MEMORY   := TMPDIR=$$(test -w /dev/shm && echo /dev/shm || echo /tmp)
# The reference is the suites of PostgreSQL 18. Those of 15 take their place where 18 is not installed and micromamba cannot install it.
SUITE     = $(or $(PG_VERSION),$(shell scripts/postgres-bin.sh 18 >/dev/null 2>&1 && echo 18 || echo 15))
TARGETS  ?= linux/amd64 linux/arm64 darwin/amd64 darwin/arm64

LDFLAGS  := -s -w
LDFLAGS  += $(if $(wildcard .git),-X polyreme/node.commit=$(shell git rev-parse HEAD))

.PHONY: build install dist deployments demo check check-long quick lint test race processors sim integration integration-long isolation isolation-15 apps hostile greedy hostile-states generated effects migrations failover fuzz bench bench-large bench-backup bench-queries bench-cliffs bench-tpch bench-functions bench-collations bench-vectors bench-encryption bench-restart bench-micro pg-compare regress regress-15 regress-15-short docker clean setup setup-long

build: ## the binary, static and stripped
	go build -ldflags '$(LDFLAGS)' -o $(BIN)/polyreme ./cmd/polyreme

install: build ## the binary, its manual page and completions (PREFIX=/usr/local DESTDIR=)
	scripts/install.sh $(BIN)/polyreme $(DESTDIR)$(PREFIX)

dist: build ## archives and packages of a release, in bin/dist (TARGETS=linux/amd64)
	LDFLAGS='$(LDFLAGS)' scripts/dist.sh $(BIN)/polyreme $(BIN)/dist $(TARGETS)

demo: build ## three nodes to try things out
	$(BIN)/polyreme demo

setup: ## what make check needs from the system
	scripts/setup.sh

setup-long: ## and what make check-long needs besides: languages of drivers, a browser, Prometheus, an emulator, an S3 server
	scripts/setup.sh --long

# The compiler, the linters and the tests save a fifth of their time with a larger heap. The nodes that tests start do not inherit this.
check check-long: export GOGC := 400
check check-long: export GOMEMLIMIT := 4GiB

# Nothing in lint or sim depends on the clock, so they can make do with the time in which other tests wait.
check: ## all that CI runs, with the seconds of each step
	@MAKE=$(MAKE) scripts/steps.sh setup build +lint test regress regress-15-short +sim integration

check-long: ## the other tests: a release has to pass both
	@MAKE=$(MAKE) scripts/steps.sh setup-long build race processors regress-15 isolation isolation-15 integration-long pg-compare

quick: ## the inner loop
	go vet ./...
	go test -short $$(go list ./... | grep -v /integration)

lint:
	go vet -tags apps,deployments,postgres18 ./...
	go vet -C integration/drivers/testdata/orm ./...
	$(TOOL) staticcheck -tags apps,deployments,postgres18 ./...
	test -z "$$($(TOOL) gofumpt -l $$(git ls-files '*.go' | grep -v /testdata/))"

# The tests of session take as long as all others together, so they run in three parts, each with both processors.
test: SCRIPTS = ^Test(Transcripts|Schedules)$$
test:
	go test $$(go list ./... | grep -v -e /integration -e /simtest -e '/session$$')
	go test -skip '$(SCRIPTS)|^TestGrowth' ./session
	go test -run '^TestGrowth' ./session
	go test -run '$(SCRIPTS)' ./session

# All timers of a synctest bubble share one state of the race detector, which ends with
# SIGSEGV in StackDepot::Put when two processors run them at once (Go 1.26): -cpu 1. What
# is a race does not depend on it. Loads take a minute more: with SEEDS only.
# The tests of nodes that move or get a name, and of spares, change a member's address. They meet a race within the raft library.
# The tests in ALONE compute for long on one goroutine, so the detector has nothing to find in them. make test runs them.
race: ALONE = RowChangesDoTheSame|MemoryDecidesNothing|WorkOfFunctionsIsBounded|XactTablesAreBounded
race:
	CGO_ENABLED=1 go test -race -short -skip '^Test($(ALONE))$$' ./sqlfsm
	CGO_ENABLED=1 go test -race -short -run '^Test(ParallelQueries|Workers)' ./session
	CGO_ENABLED=1 go test -race -short -cpu 1 -skip '^Test(Moves(OneByOne)?|Spare.*|LeaderRecordsNames)$$' $(RACEPKGS)
	CGO_ENABLED=1 go test -race -cpu 1 -count=1 -run 'TestSimulation(OfTransactions)?$$' ./internal/simtest -sim.seeds=1
	$(if $(SEEDS),CGO_ENABLED=1 go test -race -cpu 1 -count=1 -run 'TestSimulationOfLoads$$' ./internal/simtest -sim.seeds=1)

# An emulator runs what this machine cannot: all but arm64 on an amd64, and the other way round.
processors: PINNED = -vet=off -run Pinned ./pgsql/types/elementary ./pgsql/builtin ./pgsql/extension/...
processors: AMD64 = GOARCH=amd64 go test $(if $(filter amd64,$(shell go env GOHOSTARCH)),,-exec qemu-x86_64)
processors: ## the results of functions on amd64 without FMA, on amd64 v3 and on arm64
	GODEBUG=cpu.fma=off $(AMD64) -count=1 $(PINNED)
	GOAMD64=v3 $(AMD64) $(PINNED)
	GOARCH=arm64 go test $(if $(filter arm64,$(shell go env GOHOSTARCH)),,-exec qemu-aarch64) $(PINNED)

# SEEDS is for long runs: one seed of each takes about 90 seconds of a processor.
sim: ## whole clusters on simulated time, with faults (SEEDS=500)
	$(MEMORY) go test -count=1 -timeout $(if $(SEEDS),0,30m) ./internal/simtest -sim.seeds=$(or $(SEEDS),0)

# Each test of integration is run by exactly one of the next two targets, or by regress.
LONG_PACKAGES := backup console drivers dumps extensions hostile manual monitoring psql replication workloads
RESTORES      := ^Test(Directory|ArchivesOfReleases|ArchivesThroughUpgrades)$$

integration: build ## real processes: clusters, upgrades, restores, security, schedules, hostile states
	export PG_VERSION=$(SUITE); scripts/pg-regress-sources.sh; go test -count=1 -timeout 15m $$(go list ./integration/... | grep -v $(patsubst %,-e '/%$$',$(LONG_PACKAGES) regress random generated states greedy))
	go test -count=1 ./integration/greedy
	go test -count=1 ./integration/backup -run '$(RESTORES)'
	$(MEMORY) scripts/with-postgres.sh go test -count=1 ./integration/isolation/random
	$(MEMORY) go test -count=1 ./integration/generated ./integration/hostile/states

integration-long: build ## drivers, psql, workloads, dumps, S3, the console, monitoring, the manual, hostile statements and three real programs
	$(MEMORY) scripts/with-postgres.sh go test -count=1 -timeout 30m ./integration/isolation/random -themes testdata/more
	go test -count=1 -timeout 30m $(addprefix ./integration/,$(filter-out backup,$(LONG_PACKAGES)))
	go test -count=1 -timeout 30m ./integration/backup -skip '$(RESTORES)'
	go test -count=1 -tags postgres18 ./integration/transcript -run '^TestLevel18$$'
	go test -count=1 -tags apps ./integration/apps -run 'TestApps/(node-pg-migrate|pg-boss|sequelize)'

isolation: setup build ## PostgreSQL's isolation suite, with the sessions on three nodes (SPEC=nowait REWRITE=1 PG_VERSION=15)
	export PG_VERSION=$(SUITE); scripts/pg-regress-sources.sh; $(MEMORY) go test -count=1 -timeout 60m -v ./integration/isolation/specs \
	  -run 'TestSpecs/$(SPEC)' -all -keep $(CURDIR)/$(BIN)/isolation $(if $(REWRITE),-rewrite) | grep -v '^=== '

isolation-15: setup build ## the whole isolation suite of 15, at level 15
	@$(MAKE) --no-print-directory isolation PG_VERSION=15

apps: setup-long build ## real programs, installed and put to work (APP=river)
	go test -count=1 -timeout 0 -v -tags apps ./integration/apps -run 'TestApps/$(APP)'

deployments: build ## as root: installs the Debian package, builds by go install, and runs the Helm chart without containers
	scripts/setup.sh rpm iproute2 systemd curl openssl
	$(MAKE) dist TARGETS=linux/$$(go env GOARCH)
	go test -count=1 -timeout 30m -v -tags deployments ./integration/deployments
	go test -count=1 -tags deployments ./integration/backup -run '^TestUsersWithOtherNumbers$$'

hostile: build ## rolling restarts, then random valid statements that hurt, on three nodes (TIME=1h SEED=7)
	go test -count=1 ./integration/cluster -run TestRollingRestart -restart.rounds=20 -restart.wait=300ms
	go test -count=1 -timeout 0 -v ./integration/hostile -hostile.wait=2s -hostile.late=100ms -hostile.calls=50000 -hostile.time=$(or $(TIME),10m) -hostile.seed=$(or $(SEED),1)

greedy: build ## 200 clients that want more memory than their node has, beside pgbench (TIME=1h SEED=7)
	go test -count=1 -timeout 0 -v ./integration/greedy -time $(or $(TIME),10m) -seed $(or $(SEED),1)

hostile-states: build ## random schemas and transactions that contradict their constraints, on three nodes (TIME=1h FROM=1000)
	$(MEMORY) go test -count=1 -timeout 0 -v ./integration/hostile/states -time $(or $(TIME),10m) -from $(or $(FROM),1000)

generated: setup-long ## generated schemas and statements here and on PostgreSQL, and sqlsmith's (TIME=1h FROM=1000)
	$(MEMORY) go test -count=1 -timeout 0 -v ./integration/generated -run Seeds -time $(or $(TIME),10m) -from $(or $(FROM),1000) -smith 200 | grep -v -e '^=== ' -e '^ *--- PASS'

effects: setup ## generated writes here and on PostgreSQL: which functions and triggers run, in which order (TIME=1h FROM=1000)
	$(MEMORY) go test -count=1 -timeout 0 -v ./integration/generated -run Effects -time $(or $(TIME),10m) -from $(or $(FROM),1000) | grep -v -e '^=== ' -e '^ *--- PASS'

migrations: setup ## generated migrations beside two other sessions, here and on PostgreSQL (SEEDS=500 FROM=1000)
	$(MEMORY) go test -count=1 -timeout 0 -v ./integration/isolation/random -run Migrations -seeds $(or $(SEEDS),500) -from $(or $(FROM),1000)

failover: build ## the profile datacenter: no election under full load, and how long a dead leader costs (TIME=1h DEATHS=20)
	go test -count=1 -timeout 0 -v ./integration/cluster -run 'TestFailover$$' -failover.judge -failover.time=$(or $(TIME),1h) -failover.deaths=$(or $(DEATHS),20)

pg-compare: setup-long ## the SQL transcripts and the drivers against PostgreSQL itself
	scripts/with-postgres.sh go test -count=1 ./integration/transcript
	PG_VERSION=18 scripts/with-postgres.sh go test -count=1 -tags postgres18 -run '^Test(Transcripts|Level18|LaterRows|Level18Rows)$$' ./integration/transcript ./pgsql/syscat
	scripts/with-postgres.sh go test -count=1 -run TestTransactionHelpers ./integration/drivers
	scripts/with-postgres.sh go test -count=1 -skip '^TestWorkloadsWhileLeadersDie$$' ./integration/isolation ./integration/workloads
	scripts/with-postgres.sh go test -count=1 -skip '^Test(Transcripts|Schedules)$$' ./session
	scripts/with-postgres.sh go test -count=1 ./pgsql/types ./pgsql/builtin ./pgsql/plan
	PG_VERSION=18 scripts/with-postgres.sh go test -count=1 -run '^TestExtensions$$' ./pgsql/syscat

# Both servers work in memory: what is compared does not depend on the disk.
regress: setup build ## PostgreSQL's regression suite on both (FILE=int4,text REWRITE=1 PG_VERSION=15)
	export PG_VERSION=$(SUITE); scripts/pg-regress-sources.sh; $(MEMORY) scripts/with-postgres.sh go test -count=1 -timeout 60m $(if $(FILE),-v) \
	  ./integration/regress -files "$(FILE)" -report $(CURDIR)/$(BIN)/regress-report.txt $(if $(REWRITE),-rewrite) | grep -v -e '^=== ' -e '^ *--- PASS'

regress-15: setup build ## the whole suite of 15, at level 15
	@$(MAKE) --no-print-directory regress PG_VERSION=15

# These files have most of the answers that differ between the levels.
regress-15-short: build
	$(MEMORY) go test -count=1 ./integration/regress -files create_role,generated,guc,identity,interval,password,sysviews

fuzz:
	for target in raftlog:FuzzEntry raftlog:FuzzBatch raftlog:FuzzResult cluster:FuzzFrame cluster:FuzzAppend locks:FuzzLocks snapshot:FuzzDecoder archive:FuzzContents \
	  pgsql/parse:FuzzParse pgsql/parse:FuzzNormalize pgsql/plpgsql:FuzzCompile pgsql/plan:FuzzPlan pgsql/builtin/textsearch:FuzzText pgsql/builtin/xpath:FuzzPath pgsql/types:FuzzParseText pgsql/types:FuzzParseBinary \
	  pgsql/types:FuzzStored pgsql/builtin:FuzzRegexp pgsql/builtin:FuzzText pgwire/copyfmt:FuzzDecode sqlfsm/sqlite:FuzzExec pgwire:FuzzConnection \
	  sqlitefile:FuzzDefinition pgsql/extension/vector:FuzzFormats; do \
	  go test -run '^$$' -fuzz "^$${target#*:}\$$" -fuzztime $(FUZZTIME) "./$${target%%:*}"; \
	done

bench: build ## throughput and latency beside PostgreSQL, in one run (ROUNDS=5)
	scripts/bench.sh
	scripts/setup.sh sysbench
	scripts/bench-transactions.sh
	DELAY=1ms WORKLOADS="pgbench inserts counter" SCALES=4 CLIENTS="8 32" scripts/bench-transactions.sh

bench-large: build ## statements over whole tables beside PostgreSQL, with probes and bounds (ROWS=500000 ONLY=COPY ROUNDS=5)
	scripts/setup.sh curl
	scripts/bench-large.sh

bench-queries: build ## reporting queries, and the queries and writes of applications, beside PostgreSQL
	WAL_LEVEL=replica scripts/with-postgres.sh scripts/bench-queries.sh

bench-cliffs: build ## generated queries that take over five times as long as at PostgreSQL (TIME=1h FROM=1000)
	PG_VERSION=$(SUITE) WAL_LEVEL=replica scripts/with-postgres.sh scripts/bench-cliffs.sh -time $(or $(TIME),5m) -from $(or $(FROM),1)

bench-tpch: build ## the 22 queries of TPC-H at scale 1, beside PostgreSQL
	WAL_LEVEL=replica scripts/with-postgres.sh scripts/bench-queries.sh tpch

bench-backup: build ## backup and restore beside pgBackRest, and what the continuous archive costs
	scripts/bench-backup.sh

bench-functions: build ## built-in functions beside PostgreSQL
	WAL_LEVEL=replica scripts/with-postgres.sh scripts/bench-functions.sh

bench-collations: build ## sorting and indexing a million words beside PostgreSQL with ICU
	WAL_LEVEL=replica scripts/with-postgres.sh scripts/bench-collations.sh

bench-vectors: build ## vector search beside pgvector's HNSW (ROWS="100000 1000000" DIMS=768)
	PG_VERSION=18 scripts/with-postgres.sh scripts/bench-vectors.sh

bench-encryption: build ## three encrypted nodes beside three plain ones, in one run
	scripts/bench-encryption.sh

bench-restart: build ## for how long polyreme cluster restart holds writes (ROUNDS=5)
	go test -run '^$$' -bench ClusterRestart -benchtime $(or $(ROUNDS),5)x ./integration/cluster

bench-micro:
	go test -run '^$$' -bench . -benchmem ./...

docker:
	docker build -t polyreme .

clean:
	rm -rf $(BIN)
