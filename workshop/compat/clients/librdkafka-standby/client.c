// One client of StandbyClientsTest, which runs until it is killed or can't go on: KIND NAME ADDRESS FROM.
// It prints `OK value offset` for each record that it has read, `OK value` for each that was acknowledged, and
// `ERROR name` for each error that the application must handle. A consumer without a group begins at FROM.
#include <librdkafka/rdkafka.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { TURN_MS = 100, TIMEOUT_MS = 60000 };

static rd_kafka_conf_t *conf;
static char why[512];

static void report(rd_kafka_resp_err_t code) { printf("ERROR %s\n", rd_kafka_err2name(code)); }

static void require(int holds) {
    if (!holds) {
        printf("ERROR %s\n", why);
        exit(1);
    }
}

static void set(const char *name, const char *value) { require(!rd_kafka_conf_set(conf, name, value, why, sizeof why)); }

// The library recovers from all other errors that it reports here, such as lost connections.
static void on_error(rd_kafka_t *client, int code, const char *reason, void *opaque) {
    (void)reason, (void)opaque;
    if (code == RD_KAFKA_RESP_ERR__FATAL) {
        report(rd_kafka_fatal_error(client, why, sizeof why));
        _exit(1);
    }
}

static void print(const rd_kafka_message_t *message) {
    if (message->err)
        report(message->err);
    else
        printf("OK %.*s %lld\n", (int)message->len, (const char *)message->payload, (long long)message->offset);
}

static rd_kafka_topic_partition_list_t *input(int partition) {
    rd_kafka_topic_partition_list_t *list = rd_kafka_topic_partition_list_new(1);
    rd_kafka_topic_partition_list_add(list, "in", partition);
    return list;
}

static void consume(const char *kind, const char *name, long long from) {
    int alone = !strcmp(kind, "ALONE");
    // The library needs a group's id even if it joins none.
    set("group.id", name);
    set("enable.auto.commit", alone ? "false" : "true");
    set("auto.commit.interval.ms", "200");
    set("auto.offset.reset", "earliest");
    if (!strcmp(kind, "CONSUMER"))
        set("group.protocol", "consumer");
    rd_kafka_t *consumer = rd_kafka_new(RD_KAFKA_CONSUMER, conf, why, sizeof why);
    require(consumer != NULL);
    rd_kafka_poll_set_consumer(consumer);
    rd_kafka_topic_partition_list_t *list = input(alone ? 0 : RD_KAFKA_PARTITION_UA);
    list->elems[0].offset = from;
    require(!(alone ? rd_kafka_assign(consumer, list) : rd_kafka_subscribe(consumer, list)));
    for (;;) {
        rd_kafka_message_t *message = rd_kafka_consumer_poll(consumer, TURN_MS);
        if (message) {
            print(message);
            rd_kafka_message_destroy(message);
        }
    }
}

static void work(const char *name) {
    set("group.id", name);
#if RD_KAFKA_VERSION >= 0x020f0000
    rd_kafka_share_t *worker = rd_kafka_share_consumer_new(conf, why, sizeof why);
    require(worker && !rd_kafka_share_subscribe(worker, input(RD_KAFKA_PARTITION_UA)));
    for (;;) {
        rd_kafka_messages_t *batch = NULL;
        rd_kafka_error_t *error = rd_kafka_share_poll(worker, TURN_MS, &batch);
        if (error) {
            report(rd_kafka_error_code(error));
            if (rd_kafka_error_is_fatal(error))
                _exit(1);
            rd_kafka_error_destroy(error);
        }
        for (size_t i = 0; batch && i < rd_kafka_messages_count(batch); i++)
            print(rd_kafka_messages_get(batch, i));
        rd_kafka_messages_destroy(batch);
    }
#endif
}

static void on_delivery(rd_kafka_t *producer, const rd_kafka_message_t *message, void *opaque) {
    (void)producer;
    if (message->err)
        report(message->err);
    else if (!*(int *)opaque)
        printf("OK %.*s\n", (int)message->len, (const char *)message->payload);
}

// Whether a call of a transaction has succeeded. Aborts the transaction if that helps, and exits otherwise.
static int succeeded(rd_kafka_t *producer, rd_kafka_error_t *error) {
    if (!error)
        return 1;
    report(rd_kafka_error_code(error));
    if (!rd_kafka_error_txn_requires_abort(error))
        _exit(1);
    rd_kafka_error_destroy(error);
    succeeded(producer, rd_kafka_abort_transaction(producer, TIMEOUT_MS));
    return 0;
}

// A transaction has its value in both partitions.
static void produce(const char *name, int transactional) {
    set("enable.idempotence", "true");
    if (transactional)
        set("transactional.id", name);
    rd_kafka_conf_set_opaque(conf, &transactional);
    rd_kafka_conf_set_dr_msg_cb(conf, on_delivery);
    rd_kafka_t *producer = rd_kafka_new(RD_KAFKA_PRODUCER, conf, why, sizeof why);
    require(producer != NULL);
    if (transactional)
        succeeded(producer, rd_kafka_init_transactions(producer, TIMEOUT_MS));
    for (int number = 0;; number++) {
        char value[32];
        int length = sprintf(value, "%d-%d", getpid(), number);
        if (transactional)
            succeeded(producer, rd_kafka_begin_transaction(producer));
        for (int partition = 0; partition <= transactional; partition++) {
            rd_kafka_resp_err_t code =
                rd_kafka_producev(producer, RD_KAFKA_V_TOPIC(name), RD_KAFKA_V_PARTITION(partition),
                                  RD_KAFKA_V_VALUE(value, length), RD_KAFKA_V_MSGFLAGS(RD_KAFKA_MSG_F_COPY), RD_KAFKA_V_END);
            if (code)
                report(code);
            rd_kafka_flush(producer, TIMEOUT_MS);
            usleep(TURN_MS * 1000);
        }
        if (transactional && succeeded(producer, rd_kafka_commit_transaction(producer, -1)))
            printf("OK %s\n", value);
    }
}

int main(int count, char **words) {
    if (count != 5)
        return 2;
    const char *kind = words[1], *name = words[2];
    setvbuf(stdout, NULL, _IOLBF, 0);
    conf = rd_kafka_conf_new();
    set("bootstrap.servers", words[3]);
    set("client.id", name);
    set("reconnect.backoff.max.ms", "500");
    rd_kafka_conf_set_error_cb(conf, on_error);
    if (!strcmp(kind, "QUEUE"))
        work(name);
    else if (!strcmp(kind, "PRODUCER") || !strcmp(kind, "TRANSACTIONS"))
        produce(name, !strcmp(kind, "TRANSACTIONS"));
    else
        consume(kind, name, atoll(words[4]));
    return 1;
}
