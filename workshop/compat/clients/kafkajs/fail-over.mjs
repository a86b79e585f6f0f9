// kafkajs writes numbers and reads them in a group while nodes are killed; see FailOverScenarios.java.
// Its default producer is not idempotent, so a number may come twice.
//
// usage: node fail-over.mjs BOOTSTRAP TOPIC PARTITIONS
import assert from 'node:assert/strict'
import { setTimeout as pause } from 'node:timers/promises'
import kafkajs from 'kafkajs'

const [bootstrap, topic, partitions] = process.argv.slice(2)
const kafka = new kafkajs.Kafka({
  brokers: bootstrap.split(','),
  logLevel: kafkajs.logLevel.NOTHING,
  // The default five retries may be over before Apache Kafka has fenced the node.
  retry: { retries: 30, maxRetryTime: 2000 },
})
const seen = Array.from({ length: Number(partitions) }, () => new Set())
let ends = false
let commits = 0
process.stdin.on('end', () => (ends = true)).resume()

const producer = kafka.producer()
const consumer = kafka.consumer({ groupId: topic, maxWaitTimeInMs: 300 })
consumer.on(consumer.events.COMMIT_OFFSETS, () => commits++)
consumer.on(consumer.events.CRASH, ({ payload }) => console.error(payload.error))
await Promise.all([producer.connect(), consumer.connect()])
await consumer.subscribe({ topic, fromBeginning: true })
await consumer.run({ eachMessage: async ({ partition, message }) => seen[partition].add(Number(message.value)) })

const written = []
while (!ends) {
  const number = written.length
  const commitsBefore = commits
  // One send for each partition. When kafkajs repeats a send, it skips the brokers that have answered, and with them
  // the partitions that they have taken over since.
  await Promise.all(seen.map((_, partition) => producer.send({ topic, messages: [{ partition, value: `${number}` }] })))
  written.push(number)
  do await pause(10)
  while (!seen.every(numbers => numbers.has(number)))
  if (commits > commitsBefore) console.log('ROUND')
}
await Promise.all([producer.disconnect(), consumer.disconnect()])
for (const numbers of seen) assert.deepEqual([...numbers], written)
process.exit(0)
