package io.concordat.benchmark.load;

/** One client's connection to a system. */
public interface Connection {
    /** Each command carries so many bytes. */
    int PAYLOAD_BYTES = 256;

    /** The commands are spread over so many names, in the systems that have names. */
    int NAMES = 64;

    /**
     * Sends one command, and returns without waiting for its reply. May be called from a {@link Reply}.
     *
     * @param slot no other command with this number is outstanding
     */
    void send(int slot, Reply reply);

    /** Exactly one method is called, on any thread. */
    interface Reply {
        void succeeded();

        void failed(Object reason);
    }
}
