package io.sluice.benchmark.peers;

import java.util.List;

/** A running broker of {@link PeersBench}, and the way to use its Java client. */
interface Contender extends AutoCloseable {
    /** One producer and one consumer of an empty queue. Closing them frees what the queue took of the disk. */
    interface Clients extends AutoCloseable {
        /** Does not wait for the confirm. */
        void send(byte[] body) throws Exception;
    }

    String name();

    /** What its confirm means, and how its clients are set. */
    String terms();

    /** Of all its nodes; their children count too. */
    List<ProcessHandle> processes();

    /** The most messages between producer and consumer. A deep queue slows some brokers down. */
    default int windowCount() {
        return Integer.MAX_VALUE;
    }

    /** The clients report confirms, deliveries and failures to the load. */
    Clients connect(PeerLoad load) throws Exception;
}
