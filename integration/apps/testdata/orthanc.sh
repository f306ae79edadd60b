# Index and files in the database: three servers at once store images, then search, statistics, a download, deletion.
# This release cannot be told where to listen, so it listens nowhere and Lua scripts call its API.
from_debian orthanc orthanc-postgresql
cd "$WORK"
# orthanc NAME: runs the Lua on standard input in a server.
orthanc() {
  { echo 'function job()' && cat && echo "end function Initialize() print('job:', pcall(job)) RestApiPost('/tools/shutdown', '') end"; } >"$1.lua"
  cat >"$1.json" <<END
{"HttpServerEnabled": false, "DicomServerEnabled": false, "StorageDirectory": "$WORK", "LuaScripts": ["$1.lua"], "DatabaseServerIdentifier": "$1",
 "Plugins": ["/usr/share/orthanc/plugins/libOrthancPostgreSQLIndex.so", "/usr/share/orthanc/plugins/libOrthancPostgreSQLStorage.so"],
 "PostgreSQL": {"EnableIndex": true, "EnableStorage": true, "Lock": false, "ConnectionUri": "postgresql://$PGUSER@$PGHOST:$PGPORT/$PGDATABASE"}}
END
  /usr/sbin/Orthanc "$1.json" >"$1.log" 2>&1 && grep -q 'job:, true' "$1.log" && return
  cat "$1.log"
  return 1
}
store() {
  orthanc "ward$1" <<END
for n = 1, 4 do
  assert(RestApiPost('/tools/create-dicom', DumpJson({Tags = {PatientID = '$1-' .. n, PatientName = 'Rower^$1', Modality = 'CT'}}, true)))
end
END
}
orthanc first <<<"assert(RestApiGet('/statistics'))"
together 3 store
orthanc last <<'END'
assert(ParseJson(RestApiGet('/statistics')).CountInstances == 12)
local found = ParseJson(RestApiPost('/tools/find', '{"Level": "Instance", "Query": {"PatientName": "rower?2*"}}'))
assert(#found == 4)
assert(RestApiGet('/instances/' .. found[1] .. '/file'):find('Rower^2', 1, true))
for _, patient in ipairs(ParseJson(RestApiGet('/patients'))) do RestApiDelete('/patients/' .. patient) end
assert(ParseJson(RestApiGet('/statistics')).TotalDiskSize == '0')
END
says 0 sql -c 'SELECT count(*) FROM pg_largeobject_metadata'
