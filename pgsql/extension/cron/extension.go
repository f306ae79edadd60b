// Package cron is the extension pg_cron: the tables of jobs, the functions that change them, and the syntax of schedules.
// service/jobs runs the jobs.
package cron

import (
	"embed"

	"polyreme/pgsql/extension"
	"polyreme/pgsql/settings"
)

//go:embed pg_cron.control pg_cron--*.sql
var files embed.FS

// The parameters, which only ALTER SYSTEM sets.
const (
	DatabaseName  = "cron.database_name"
	TimeZone      = "cron.timezone"
	Launch        = "cron.launch_active_jobs"
	RunningMax    = "cron.max_running_jobs"
	SuperuserJobs = "cron.enable_superuser_jobs"
	LogRun        = "cron.log_run"
	LogStatement  = "cron.log_statement"
)

// Extension is pg_cron.
var Extension = &extension.Extension{
	Name: "pg_cron", Scripts: files, Routines: routines, WorksInBackground: true,
	Settings: []settings.Parameter{
		{Name: DatabaseName, Default: "postgres", Kind: settings.String, Context: settings.Reload, Description: "Sets the database that has the tables of jobs."},
		settings.ForTimeZone(settings.Parameter{Name: TimeZone, Default: "GMT", Context: settings.Reload, Description: "Sets the time zone of schedules."}),
		{Name: RunningMax, Default: "32", Kind: settings.Integer, Max: 1000, Context: settings.Reload, Description: "Sets how many jobs may run at the same time."},
		toggle(Launch, "Starts the jobs that are active."),
		toggle(SuperuserJobs, "Lets jobs run as superusers."),
		toggle(LogRun, "Records each run in cron.job_run_details."),
		toggle(LogStatement, "Logs the start and the end of each run."),
	},
}

func toggle(name, description string) settings.Parameter {
	return settings.Parameter{Name: name, Default: "on", Kind: settings.Bool, Context: settings.Reload, Description: description}
}
