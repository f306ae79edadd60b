package cron

import (
	"slices"

	"polyreme/pgsql/extension"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

const text = types.TextOID

var (
	null types.Value
	yes  = types.BoolValue(true)
)

// The messages of these functions are those of pg_cron.
var routines = map[string]extension.Routine{
	"cron_schedule": {Args: []types.OID{text, text}, Result: types.Int8OID, Call: func(s extension.Session, a []types.Value) (types.Value, error) {
		return add(s, null, job{a[0], a[1], null, null, yes})
	}},
	"cron_schedule_named": {Args: []types.OID{text, text, text}, Result: types.Int8OID, Call: func(s extension.Session, a []types.Value) (types.Value, error) {
		return addNamed(s, a[0], job{a[1], a[2], null, null, yes})
	}},
	"cron_schedule_in_database": {
		Args: []types.OID{text, text, text, text, text, types.BoolOID}, Result: types.Int8OID,
		Call: func(s extension.Session, a []types.Value) (types.Value, error) {
			return addNamed(s, a[0], job{a[1], a[2], a[3], a[4], a[5]})
		},
	},
	"cron_alter_job": {
		Args: []types.OID{types.Int8OID, text, text, text, text, types.BoolOID}, Result: types.VoidOID,
		Call: func(s extension.Session, a []types.Value) (types.Value, error) {
			return types.TextValue(""), alter(s, a[0], job{a[1], a[2], a[3], a[4], a[5]})
		},
	},
	"cron_unschedule":       {Args: []types.OID{types.Int8OID}, Result: types.BoolOID, Call: remove},
	"cron_unschedule_named": {Args: []types.OID{text}, Result: types.BoolOID, Call: removeNamed},
}

// job is what a call says of one. What it leaves open is NULL.
type job struct{ schedule, command, database, user, active types.Value }

func (j job) values() []types.Value {
	return []types.Value{j.schedule, j.command, j.database, j.user, j.active}
}

// refusal is an error that pg_cron gives the code XX000. Here that code is for defects, which the node logs and counts.
func refusal(format string, args ...any) *pgerr.Error {
	return pgerr.New(pgerr.InvalidParameterValue, format, args...)
}

// caller is the role that calls a function.
type caller struct {
	name, database types.Value
	superuser      bool
	deletesAll     bool // it has the privilege to delete from cron.job
}

func callerOf(s extension.Session) (caller, error) {
	rows, err := s.System(`SELECT rolname::text, current_database()::text, rolsuper, has_table_privilege(oid, 'cron.job', 'DELETE') FROM pg_roles WHERE oid = $1::int8::oid`,
		types.IntValue(int64(s.Role())))
	if err != nil {
		return caller{}, err
	} else if len(rows) == 0 {
		return caller{}, pgerr.New(pgerr.UndefinedObject, "role with OID %d does not exist", s.Role())
	}
	return caller{rows[0][0], rows[0][1], rows[0][2].Bool(), rows[0][3].Bool()}, nil
}

// checkRunnable refuses a job that could never run.
func checkRunnable(s extension.Session, j job) error {
	if _, err := Parse(string(j.schedule.Bytes)); err != nil {
		return err
	}
	rows, err := s.System(`SELECT r.oid, r.rolcanlogin, r.rolsuper, d.oid, has_database_privilege(r.oid, d.oid, 'CONNECT')
		FROM (SELECT) one LEFT JOIN pg_roles r ON r.rolname = $1::text LEFT JOIN pg_database d ON d.datname = $2::text`, j.user, j.database)
	if err != nil {
		return err
	}
	switch found := rows[0]; {
	case found[0].IsNull():
		return refusal("role \"%s\" does not exist", j.user.Bytes)
	case !found[1].Bool():
		return refusal("role \"%s\" can not log in", j.user.Bytes).WithDetail("Jobs may only be run by roles that have the LOGIN attribute.")
	case found[2].Bool() && s.ClusterSetting(SuperuserJobs) == "off":
		return refusal("cannot schedule jobs as superuser").WithDetail("%s is off.", SuperuserJobs)
	case found[3].IsNull():
		return pgerr.New(pgerr.InvalidCatalogName, "database \"%s\" does not exist", j.database.Bytes)
	case !found[4].Bool():
		return refusal("User %s does not have CONNECT privilege on %s", j.user.Bytes, j.database.Bytes)
	}
	if s.ClusterSetting(settings.BackgroundWork) == "off" {
		off := pgerr.New(pgerr.Warning, "no job runs while %s is off", settings.BackgroundWork).WithHint("%s", settings.BackgroundHint)
		off.Severity = "WARNING"
		s.Notice(off)
	}
	return nil
}

func addNamed(s extension.Session, name types.Value, j job) (types.Value, error) {
	if at := slices.IndexFunc([]types.Value{name, j.schedule, j.command}, types.Value.IsNull); at >= 0 {
		return null, refusal("%s can not be NULL", []string{"job_name", "schedule", "command"}[at])
	}
	return add(s, name, j)
}

// add makes a job, or changes the one that its role has under the name.
func add(s extension.Session, name types.Value, j job) (types.Value, error) {
	me, err := callerOf(s)
	if err != nil {
		return null, err
	} else if !j.user.IsNull() && !me.superuser {
		return null, refusal("must be superuser to create a job for another role")
	}
	j.database, j.user, j.active = either(j.database, me.database), either(j.user, me.name), either(j.active, yes)
	if err := checkRunnable(s, j); err != nil {
		return null, err
	}
	rows, err := s.System(`INSERT INTO cron.job (schedule, command, database, username, active, jobname) VALUES ($1, $2, $3, $4, $5, $6)
		ON CONFLICT (jobname, username) DO UPDATE SET schedule = excluded.schedule, command = excluded.command, database = excluded.database
		RETURNING jobid`, append(j.values(), name)...)
	if err != nil {
		return null, err
	}
	return rows[0][0], nil
}

// either is the first of two values that is not NULL.
func either(a, b types.Value) types.Value {
	if a.IsNull() {
		return b
	}
	return a
}

func alter(s extension.Session, id types.Value, j job) error {
	me, err := callerOf(s)
	switch {
	case err != nil:
		return err
	case id.IsNull():
		return refusal("job_id can not be NULL")
	case !j.user.IsNull() && !me.superuser:
		return refusal("must be superuser to alter username")
	case !slices.ContainsFunc(j.values(), func(v types.Value) bool { return !v.IsNull() }):
		return refusal("no updates specified").WithHint("You must specify at least one job attribute to change when calling alter_job")
	}
	rows, err := s.System(`UPDATE cron.job SET schedule = coalesce($1, schedule), command = coalesce($2, command), database = coalesce($3, database),
		username = coalesce($4, username), active = coalesce($5, active) WHERE jobid = $6 AND (username = $7 OR $8) RETURNING schedule, database, username`,
		append(j.values(), id, me.name, types.BoolValue(me.superuser))...)
	switch {
	case err != nil:
		return err
	case len(rows) == 0:
		return refusal("Job %d does not exist or you don't own it", id.Int64())
	case j.schedule.IsNull() && j.database.IsNull() && j.user.IsNull(): // A job that cannot run any more can still be switched off.
		return nil
	}
	return checkRunnable(s, job{schedule: rows[0][0], database: rows[0][1], user: rows[0][2]})
}

func remove(s extension.Session, a []types.Value) (types.Value, error) {
	me, err := callerOf(s)
	if err != nil {
		return null, err
	}
	rows, err := s.System(`DELETE FROM cron.job WHERE jobid = $1 AND (username = $2 OR $3) RETURNING 1`, a[0], me.name, types.BoolValue(me.deletesAll))
	if err != nil || len(rows) > 0 {
		return yes, err
	}
	if rows, err = s.System(`SELECT 1 FROM cron.job WHERE jobid = $1`, a[0]); err != nil {
		return null, err
	} else if len(rows) > 0 {
		return null, pgerr.New(pgerr.InsufficientPrivilege, "permission denied for table job")
	}
	return null, refusal("could not find valid entry for job %d", a[0].Int64())
}

func removeNamed(s extension.Session, a []types.Value) (types.Value, error) {
	me, err := callerOf(s)
	if err != nil {
		return null, err
	}
	rows, err := s.System(`DELETE FROM cron.job WHERE jobname = $1 AND username = $2 RETURNING 1`, a[0], me.name)
	if err == nil && len(rows) == 0 {
		err = refusal("could not find valid entry for job '%s'", a[0].Bytes)
	}
	return yes, err
}
