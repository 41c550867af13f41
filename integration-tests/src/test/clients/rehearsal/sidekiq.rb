# SPDX-License-Identifier: Apache-2.0
# A Sidekiq producer and worker. Each job that was enqueued must run.
#
# Sidekiq takes a job with BRPOP, so the job is gone if the reply dies with its node. That can happen once to each of the
# worker's threads when a node is killed or cut off, and never when one is stopped. The job is also gone if the worker
# gives up waiting for the reply, as it is with Redis.
require "json"
require "sidekiq"
require "sidekiq/api"

THREADS = 2
# BRPOP blocks for 2 s, and the client waits 5 s longer.
POP_TIMEOUT_MILLIS = 7000
# How long a job may wait before it is taken.
QUEUED_MILLIS = 10_000
TIMEOUTS = "#{ENV.fetch('LEDGER')}.timeouts"
$stdout.sync = true
Redis.silence_deprecations = true

def now
  (Time.now.to_f * 1000).to_i
end

def acknowledge(role)
  $stdout.write("ack #{role} #{now}\n")
end

def with_retries
  yield
rescue Redis::BaseError, OpenSSL::SSL::SSLError, SystemCallError, IOError => e
  $stdout.write("error #{now} #{e.message}\n")
  sleep 0.1
  retry
end

def missing_jobs(count)
  bits = with_retries { Sidekiq.redis { |redis| redis.get("invoiced") } }.to_s.unpack1("B*")
  (0...count).reject { |n| bits[n] == "1" }
end

# Records that it has run.
class Invoice
  include Sidekiq::Worker

  def perform(number)
    with_retries { Sidekiq.redis { |redis| redis.setbit("invoiced", number, 1) } }
    acknowledge("worker")
  end
end

# Records each BRPOP that has timed out, because the client repeats it silently.
module TimedFetch
  def retrieve_work
    start = now
    super
  ensure
    File.write(TIMEOUTS, "#{start} #{now}\n", mode: "a") if now - start >= POP_TIMEOUT_MILLIS
  end
end

def periods_in(file)
  File.readlines(file).map { |line| line.split.map(&:to_i) }.map { |from, to| (from - QUEUED_MILLIS)..to }
end

def work
  File.write(TIMEOUTS, "")
  # setpriv ends the worker if this process is killed.
  worker = spawn(*%W[setpriv --pdeathsig KILL sidekiq --require #{__FILE__} --concurrency #{THREADS} --environment production])
  times = []
  until File.exist?(ENV.fetch("STOP_FILE"))
    with_retries { Invoice.perform_async(times.size) }
    times << now
    acknowledge("producer")
    sleep 0.1
  end
  sleep 0.1 until with_retries { Sidekiq::Queue.new.size }.zero?
  Process.kill("TERM", worker)
  Process.wait(worker)
  File.write(ENV.fetch("LEDGER"), JSON.dump(times))
end

def check
  times = JSON.parse(File.read(ENV.fetch("LEDGER")))
  crashes = periods_in(ENV.fetch("CRASHES"))
  faults = crashes + periods_in(TIMEOUTS)
  missing = missing_jobs(times.size)
  missing.group_by { |n| faults.find { |fault| fault.cover?(times[n]) } }.each do |fault, jobs|
    abort "the jobs #{jobs}, enqueued at #{times.values_at(*jobs)}, have not run" if fault.nil? || jobs.size > THREADS
  end
  crashed, timed_out = missing.partition { |n| crashes.any? { |crash| crash.cover?(times[n]) } }
  puts "#{times.size - missing.size} jobs have run; #{crashed.size} were popped for a node that crashed, " \
       "and #{timed_out.size} for a worker that had timed out"
end

if Sidekiq.server?
  require "sidekiq/fetch"
  Sidekiq::BasicFetch.prepend(TimedFetch)
  Sidekiq.logger.level = :warn
else
  ARGV.first == "check" ? check : work
end
