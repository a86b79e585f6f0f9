# Builds the client twice: with Debian's librdkafka, and with the newer one of the share consumer's scenarios.
SHARE := ../librdkafka-share
CFLAGS := -std=gnu11 -O1 -g -Wall -Wextra -Werror

all: target/debian target/newest

target/debian: client.c
	mkdir -p target
	$(CC) $(CFLAGS) -o $@ client.c -lrdkafka

target/newest: client.c $(SHARE)/Makefile
	mkdir -p target
	$(MAKE) -C $(SHARE)
	library=$$(ls -dt $(SHARE)/target/*/librdkafka | head -n 1); \
	  $(CC) $(CFLAGS) -isystem $$library/include -o $@ client.c $$library/src/librdkafka.a -lm -ldl -lpthread -lrt
