// Transactions. This client's consumers are read_committed unless they are set otherwise.
import assert from 'node:assert/strict'
import { admin, classic, codes, consumer, produce, read, take, topic, until, values, withProducer } from './kit.mjs'

// By default this client claims to be producer 0 in epoch 0, which both brokers fence if they know the transactional id.
const fresh = { producerId: -1n, producerEpoch: -1 }

// `timeout` is also that of the transaction.
const transactional = (id, use) =>
  withProducer({ ...fresh, transactionalId: id, idempotent: true, retries: 50, timeout: 20_000 }, use)

const begin = async (producer, full, value) => {
  const transaction = await producer.beginTransaction()
  await transaction.send({ messages: [{ topic: full, partition: 0, value }] })
  return transaction
}

const isolation = async () => {
  const full = await topic('isolation')
  await transactional(full, async producer => {
    await (await begin(producer, full, 'one')).commit()
    await (await begin(producer, full, 'aborted')).abort()
    await (await begin(producer, full, 'two')).commit()
  })
  assert.deepEqual(values(await read(full, 2)), ['one', 'two'])
  assert.deepEqual(values(await read(full, 3, { isolationLevel: 0 })), ['one', 'aborted', 'two'])
}

const fencing = async () => {
  const full = await topic('fencing')
  await transactional(full, async older => {
    const fenced = await begin(older, full, 'older')
    await transactional(full, async newer => {
      const transaction = await begin(newer, full, 'newer')
      await assert.rejects(fenced.commit(), error => codes(error).includes('PRODUCER_FENCED'))
      await transaction.commit()
    })
  })
  assert.deepEqual(values(await read(full, 1)), ['newer'])
}

const offsets = async () => {
  const [input, output] = [await topic('offsets-in'), await topic('offsets-out')]
  await produce(input, ['a', 'b', 'c'])
  const member = consumer(input, classic)
  const messages = await take(await member.consume({ topics: [input], mode: 'earliest', autocommit: false }), 3)
  const committed = async () => {
    const [group] = await admin.listConsumerGroupOffsets({ groups: [input], requireStable: true })
    return group.topics[0]?.partitions[0].committedOffset
  }
  await transactional(output, async producer => {
    for (const [index, end, expected] of [[0, 'commit', 1n], [1, 'abort', 1n], [2, 'commit', 3n]]) {
      const transaction = await begin(producer, output, messages[index].value)
      await transaction.addConsumer(member)
      await transaction.addOffset(messages[index])
      await transaction[end]()
      await until(`offset ${expected}`, async () => (await committed()) === expected)
    }
  })
  await member.close(true)
  assert.deepEqual(values(await read(output, 2)), ['a', 'c'])
}

export const transactions = {
  'read_committed sees only committed transactions': isolation,
  'a transactional id fences its older producer': fencing,
  'offsets in a transaction count when it commits': offsets,
}
