/*
 * For --round-trip: makes the loopback device of the run's own network namespace slow. It routes the TCP packets of
 * 127.0.0.1 through a TUN device, and returns each to the kernel after half a round trip. Many kernels of virtual
 * machines lack netem, which could do the same. It prints "ready". Each line of its input then sets the round trip in
 * milliseconds, and it ends with that input.
 */
#define _GNU_SOURCE
#include <fcntl.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <poll.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <time.h>
#include <unistd.h>

#define SECOND 1000000000

/* "iif lo" selects the packets that processes send. Those that return from the device reach the table "local". */
static const char *ROUTING =
    "cd /proc/sys/net/ipv4/conf && echo 1 > far/route_localnet && echo 1 > far/accept_local"
    " && echo 0 > far/rp_filter && echo 0 > all/rp_filter"
    " && ip link set far mtu 65535 txqueuelen 10000 up && ip route add 127.0.0.1 dev far src 127.0.0.1 table 10"
    " && ip rule add pref 10 iif lo ipproto tcp lookup 10 && ip rule add pref 20 lookup local && ip rule del pref 0";

struct packet {
    struct packet *next;
    int64_t due;
    size_t length;
    char bytes[];
};

static struct packet *oldest, **end = &oldest;

static int64_t now(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return (int64_t) time.tv_sec * SECOND + time.tv_nsec;
}

static void fail(const char *what) {
    perror(what);
    exit(1);
}

static void hold_arrivals(int device, int64_t delay) {
    static char buffer[65536];
    for (ssize_t length; (length = read(device, buffer, sizeof buffer)) > 0;) {
        struct packet *packet = malloc(sizeof *packet + length);
        if (packet == NULL) {
            fail("round-trip: malloc");
        }
        *packet = (struct packet) {NULL, now() + delay, length};
        memcpy(packet->bytes, buffer, length);
        *end = packet;
        end = &packet->next;
    }
}

static void return_due(int device) {
    while (oldest != NULL && oldest->due <= now()) {
        struct packet *packet = oldest;
        if (write(device, packet->bytes, packet->length) < 0) {
            fail("round-trip: write");
        }
        oldest = packet->next;
        end = oldest == NULL ? &oldest : end;
        free(packet);
    }
}

static int64_t read_delay(void) {
    char line[16];
    if (fgets(line, sizeof line, stdin) == NULL) {
        exit(0);
    }
    return atoll(line) * 500000;
}

int main(void) {
    int64_t delay = 0;
    struct ifreq request = {.ifr_name = "far", .ifr_flags = IFF_TUN | IFF_NO_PI};
    int device = open("/dev/net/tun", O_RDWR | O_NONBLOCK | O_CLOEXEC);
    if (device < 0 || ioctl(device, TUNSETIFF, &request) != 0) {
        fail("round-trip: /dev/net/tun");
    }
    if (system(ROUTING) != 0) {
        return 1;
    }
    /* A wire does not wait for a core. Only root may raise the priority. */
    setpriority(PRIO_PROCESS, 0, -15);
    prctl(PR_SET_TIMERSLACK, 1);
    puts("ready");
    fflush(stdout);
    for (;;) {
        int64_t left = oldest == NULL ? SECOND : oldest->due - now();
        if (left > 0) {
            struct pollfd inputs[] = {{STDIN_FILENO, POLLIN, 0}, {device, POLLIN, 0}};
            ppoll(inputs, 2, &(struct timespec) {left / SECOND, left % SECOND}, NULL);
            delay = inputs[0].revents ? read_delay() : delay;
        }
        hold_arrivals(device, delay);
        return_due(device);
    }
}
