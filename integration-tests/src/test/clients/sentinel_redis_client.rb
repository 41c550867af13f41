# SPDX-License-Identifier: Apache-2.0
# redis-client, which Sidekiq 7 and later use, through Sentinel: writes until the key "done" exists. PORTS, TOKEN.
require "redis-client"

token = ENV.fetch("TOKEN")
sentinels = ENV.fetch("PORTS").split(",").map { |port| { host: "127.0.0.1", port: Integer(port) } }
config = RedisClient.sentinel(
  name: "jobs", sentinels: sentinels, role: :master, password: token, sentinel_password: token, timeout: 30
)
master = config.new_pool

acknowledged = 0
loop do
  begin
    master.call("SADD", "redis-client", acknowledged)
    acknowledged += 1
    break if master.call("EXISTS", "done") == 1
  rescue RedisClient::Error => e
    warn e.message
  end
  sleep 0.1
end

raise "acknowledged writes are missing" unless master.call("SCARD", "redis-client") == acknowledged

puts "1 of 1 checks passed"
