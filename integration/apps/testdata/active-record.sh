# A migration with inet and an enum; schema.rb is dumped, loaded, and dumped the same.
from_debian ruby-activerecord ruby-pg
/usr/bin/ruby - <<'END'
require 'active_record'
ActiveRecord::Base.establish_connection(ENV['DATABASE_URL'])
ActiveRecord::Schema.define(version: 1) do
  enable_extension 'pgcrypto'
  create_table(:ports, id: :uuid) { |t| t.inet :address, index: { unique: true }; t.tsrange :open }
  create_table(:boats) { |t| t.references :port, type: :uuid, foreign_key: true; t.string :tags, array: true, default: [], index: { using: :gin }; t.timestamps }
end
dump = -> { ActiveRecord::SchemaDumper.dump(ActiveRecord::Base.connection, StringIO.new).string }
eval(schema = dump.call)
raise dump.call unless dump.call == schema && schema.include?('t.inet')
ActiveRecord::Schema.define(version: 2) do
  execute "CREATE TYPE kind AS ENUM ('bireme', 'trireme')"
  add_column :boats, :kind, :kind, default: 'bireme'
end
class Port < ActiveRecord::Base; end
class Boat < ActiveRecord::Base
  belongs_to :port
  enum kind: { bireme: 'bireme', trireme: 'trireme' }
end
Boat.create!(port: Port.new(address: '10.0.0.1')).trireme!
raise 'no boat' unless Boat.trireme.joins(:port).where('address << ?', '10.0.0.0/8').count == 1
END
