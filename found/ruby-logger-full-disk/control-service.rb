require 'logger'

logger = Logger.new('app.log', 'daily', skip_header: true)
60.times do |n|
  logger.reopen rescue nil
  logger.info("line #{n}")
  sleep 1
end
