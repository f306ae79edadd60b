package settings

import (
	"slices"
	"strconv"
	"time"

	"polyreme/pgsql/auth/password"
	"polyreme/pgsql/level"
	"polyreme/pgsql/types"
	"polyreme/pgsql/types/charset"
)

const maxInt = 2147483647

// own are the parameters that PostgreSQL does not list: ours, and its hidden ones.
func own() []*Parameter {
	hidden := []string{"NO_RESET_ALL", noShowAll, "NOT_IN_SAMPLE"}
	const category = "Polyreme"
	return append(plpgsqlParameters(), []*Parameter{
		{
			Name: "polyreme.commit_timeout", Default: "30s", Kind: String, Category: category, check: checkDuration,
			keep:    func(s *State, _ *Parameter, value string) { s.CommitTimeout = duration(value) },
			Context: User, Description: "Sets how long a write waits for a quorum before its outcome is reported as unknown.",
		},
		{
			Name: "polyreme.max_staleness", Default: "10s", Kind: String, Category: category, check: checkDuration,
			keep:    func(s *State, _ *Parameter, value string) { s.MaxStaleness = duration(value) },
			Context: User, Description: "Sets how old the data may be that reads at the level bounded see.",
		},
		{
			Name: "polyreme.read_consistency", Default: "linearizable", Kind: Enum, Category: category,
			Context: User, Description: "Sets whether queries see every committed write, or only what this node has applied.",
			Values: []string{"linearizable", "bounded", "local"},
			keep: func(s *State, p *Parameter, value string) {
				s.ReadConsistency = Consistency(slices.Index(p.Values, value))
			},
		},
		{
			Name: "polyreme.read_proof", Default: "lease", Kind: Enum, Category: category, Values: []string{"lease", "quorum"},
			Context: User, Description: "Sets how a linearizable read knows that it misses nothing.",
			keep: func(s *State, _ *Parameter, value string) { s.QuorumReads = value == "quorum" },
		},
		{
			Name: "polyreme.workspace_mem", Default: "262144", Kind: Integer, Category: category, Unit: "kB", Min: 1024, Max: maxInt,
			keep:    func(s *State, _ *Parameter, value string) { s.WorkspaceBytes = integer(value) << 10 },
			Context: User, Description: "Sets how much memory one transaction may take before it uses temporary files.",
		},
		{
			Name: "auto_explain.log_min_duration", Default: "-1", Kind: Integer, Category: category, Unit: "ms", Min: -1, Max: maxInt,
			keep:    limits(func(s *State) *time.Duration { return &s.ExplainSlowerThan }),
			Context: Superuser, Description: "Sets from which duration on the plan of a statement is logged.",
		},
		{
			Name: "auto_explain.log_format", Default: "text", Kind: Enum, Category: category, Values: []string{"text", "xml", "json", "yaml"},
			Context: Superuser, Description: "Sets the format of logged plans.",
		},
		{
			Name: "auto_explain.log_analyze", Default: "off", Kind: Bool, Category: category, supported: []string{"off"},
			Context: Superuser, Description: "Logged plans have estimates only.",
		},
		{
			Name: "pg_stat_statements.track", Default: "top", Kind: Enum, Category: category, Values: []string{"none", "top", "all"},
			supported: []string{"none", "top"},
			Context:   Superuser, Description: "Sets which statements pg_stat_statements counts.",
		},
		{
			// PostgreSQL 17 has it.
			Name: "transaction_timeout", Default: "0", Kind: Integer, Unit: "ms", Max: maxInt, Context: User,
			keep:        limits(func(s *State) *time.Duration { return &s.TransactionLimit }),
			Category:    "Client Connection Defaults / Statement Behavior",
			Description: "Sets the maximum allowed duration of any transaction within a session (not a prepared transaction).",
		},
		{Name: "default_with_oids", Default: "off", Kind: Bool, Context: User, Flags: hidden[1:], supported: []string{"off"}},
		{Name: "is_superuser", Default: "on", Kind: Bool, Context: Internal, Flags: hidden, Report: true},
		{Name: "role", Default: "none", Kind: String, Context: User, Flags: hidden, Replayed: true},
		{Name: "seed", Default: "unavailable", Kind: Real, Min: -1, Max: 1, Context: User, Flags: hidden, supported: []string{}},
		{Name: "session_authorization", Default: "postgres", Kind: String, Context: User, Flags: hidden, Report: true, Replayed: true},
		{Name: "ssl_renegotiation_limit", Default: "0", Kind: Integer, Unit: "kB", Context: User, Flags: hidden[1:]},
	}...)
}

// A change makes a parameter of PostgreSQL what it is here.
type change func(*Parameter)

func reported(p *Parameter) { p.Report = true }
func replayed(p *Parameter) { p.Replayed = true }
func octal(p *Parameter)    { p.octal = true }

// starts gives a parameter another default.
func starts(value string) change { return func(p *Parameter) { p.Default = value } }

// only refuses the values that would ask for what this server does not do.
func only(values ...string) change { return func(p *Parameter) { p.supported = values } }

func checked(check func(string) (string, error)) change {
	return func(p *Parameter) { p.check = check }
}

// kept says what a State derives from the value.
func kept(keep func(s *State, value string)) change {
	return func(p *Parameter) { p.keep = func(s *State, _ *Parameter, value string) { keep(s, value) } }
}

// limit is a time in milliseconds that a State keeps.
func limit(of func(*State) *time.Duration) change {
	return func(p *Parameter) { p.keep = limits(of) }
}

func limits(of func(*State) *time.Duration) func(*State, *Parameter, string) {
	return func(s *State, _ *Parameter, value string) { *of(s) = time.Duration(integer(value)) * time.Millisecond }
}

// always is a fact of this server.
func always(value string) change {
	return func(p *Parameter) {
		p.Default = value
		if p.Kind == Integer {
			p.Min = float64(integer(value))
			p.Max = p.Min
		}
	}
}

// here has the parameters that are not what boot_val and the type say: they have a
// meaning here, or a value that other servers do not have. All others are kept and
// shown, and change no result on either server: costs, memory, logging, files.
var here = map[string][]change{
	"application_name":      {reported, checked(checkApplicationName)},
	"archive_command":       {starts("(disabled)")},
	"array_nulls":           {only("on")},
	"block_size":            {always("4096")},
	"bytea_output":          {replayed, kept(func(s *State, value string) { s.Env.ByteaEscape = value == "escape" })},
	"check_function_bodies": {kept(func(s *State, value string) { s.SkipBodies = value == "off" })},
	"client_encoding": {reported, starts("UTF8"), checked(checkClientEncoding), kept(func(s *State, value string) {
		if value != "UTF8" {
			s.Encoding = charset.Named(value)
		}
	})},
	"client_min_messages": {func(p *Parameter) {
		p.keep = func(s *State, p *Parameter, value string) { s.MessageLevel = slices.Index(p.Values, value) }
	}},
	"data_directory_mode": {octal},
	"DateStyle": {reported, replayed, checked(checkDateStyle), kept(func(s *State, value string) {
		s.Env.DateOutput, s.Env.DateOrder = dateStyle(value)
	})},
	"default_table_access_method": {checked(checkAccessMethod)},
	"default_text_search_config": {replayed, starts("pg_catalog.english"), checked(checkTextSearchConfig), kept(func(s *State, value string) {
		s.Env.TextConfig, _ = types.TextSearchOID(types.RegconfigOID, value)
		if s.Env.OwnTextConfig = ""; s.Env.TextConfig == 0 {
			s.Env.OwnTextConfig = value
		}
	})},
	"default_toast_compression":           {only("pglz")},
	"default_transaction_read_only":       {reported},
	"extra_float_digits":                  {replayed, kept(func(s *State, value string) { s.Env.ExtraFloatDigits = int(integer(value)) })},
	"wal_level":                           {starts("logical")},
	"max_replication_slots":               {starts("100")},
	"max_wal_senders":                     {starts("100")},
	slotBytes:                             {starts("10240")},
	"createrole_self_grant":               {checked(checkSelfGrant)},
	"scram_iterations":                    {func(p *Parameter) { p.Max = password.IterationsMax }},
	"hash_mem_multiplier":                 {kept(func(s *State, value string) { s.HashFactor, _ = strconv.ParseFloat(value, 64) })},
	"idle_in_transaction_session_timeout": {limit(func(s *State) *time.Duration { return &s.IdleInTransaction })},
	"idle_session_timeout":                {limit(func(s *State) *time.Duration { return &s.IdleTimeout })},
	"in_hot_standby":                      {reported},
	"integer_datetimes":                   {reported},
	"IntervalStyle":                       {reported, replayed, kept(func(s *State, value string) { s.Env.IntervalStyle = intervalStyles[value] })},
	"jit":                                 {starts("off")},
	"lc_messages":                         {starts("C"), checked(checkLocale)},
	"lc_monetary":                         {checked(checkLocale)},
	"lc_numeric":                          {checked(checkLocale)},
	"lc_time":                             {checked(checkLocale)},
	"deadlock_timeout":                    {limit(func(s *State) *time.Duration { return &s.DeadlockTimeout })},
	"lock_timeout":                        {limit(func(s *State) *time.Duration { return &s.LockTimeout })},
	"log_file_mode":                       {octal},
	"log_timezone":                        {starts("UTC")},
	"temp_buffers":                        {kept(func(s *State, value string) { s.TempBufferBytes = integer(value) << 13 })},
	"maintenance_work_mem":                {kept(func(s *State, value string) { s.MaintenanceBytes = integer(value) << 10 })},
	"max_connections":                     {starts("1000")},
	"max_parallel_workers":                {kept(func(s *State, value string) { s.Parallel.Workers = int(integer(value)) })},
	"max_parallel_workers_per_gather":     {kept(func(s *State, value string) { s.Parallel.WorkersPerGather = int(integer(value)) })},
	"max_prepared_transactions":           {starts("100")},
	"max_stack_depth":                     {starts("2048")},
	"min_parallel_table_scan_size":        {kept(func(s *State, value string) { s.Parallel.TableBytesMin = integer(value) << 13 })},
	"parallel_setup_cost":                 {kept(func(s *State, value string) { s.Parallel.SetupCost, _ = strconv.ParseFloat(value, 64) })},
	"parallel_tuple_cost":                 {kept(func(s *State, value string) { s.Parallel.TupleCost, _ = strconv.ParseFloat(value, 64) })},
	"search_path":                         {replayed, checked(checkSearchPath), kept(func(s *State, value string) { s.SearchPath = splitIdentifiers(value) })},
	"restrict_nonsystem_relation_kind": {checked(checkRelationKinds), kept(func(s *State, value string) {
		s.NoViews = slices.Contains(splitIdentifiers(value), "view")
	})},
	"plan_cache_mode":             {kept(func(s *State, value string) { s.GenericPlans = value == "force_generic_plan" })},
	"row_security":                {replayed},
	"ssl_min_protocol_version":    {only("TLSv1.2", "TLSv1.3")},
	"log_statement":               {kept(func(s *State, value string) { s.LogStatement = value })},
	"log_min_duration_statement":  {limit(func(s *State) *time.Duration { return &s.LogSlowerThan })},
	"server_encoding":             {reported, always("UTF8")},
	"server_version":              {reported, ofLevel(level.Level.ServerVersion)},
	"server_version_num":          {ofLevel(level.Level.ServerVersionNum)},
	"session_replication_role":    {kept(func(s *State, value string) { s.Replica = value == "replica" })},
	"standard_conforming_strings": {reported, kept(func(s *State, value string) { s.ConformingStrings = value == "on" })},
	"statement_timeout":           {limit(func(s *State) *time.Duration { return &s.StatementTimeout })},
	"temp_file_limit":             {kept(func(s *State, value string) { s.TempFileBytes = integer(value) << 10 })},
	"TimeZone": {reported, replayed, starts("UTC"), checked(checkTimeZone), kept(func(s *State, value string) {
		s.Env.TimeZone = zoneOrUTC(value)
	})},
	"timezone_abbreviations":  {starts("Default")},
	"track_counts":            {kept(func(s *State, value string) { s.Uncounted = value == "off" })},
	"transform_null_equals":   {only("off")},
	"unix_socket_permissions": {octal},
	"work_mem":                {kept(func(s *State, value string) { s.WorkBytes = integer(value) << 10 })},
	"xmlbinary":               {replayed, kept(func(s *State, value string) { s.Env.XMLHex = value == "hex" })},
	"xmloption":               {replayed, kept(func(s *State, value string) { s.Env.XMLDocument = value == "document" })},
}
