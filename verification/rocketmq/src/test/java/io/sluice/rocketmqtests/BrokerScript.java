package io.sluice.rocketmqtests;

/** What an application does with a broker. It notes all that it sees, in an order that follows from the seed alone. */
interface BrokerScript {
    void play() throws Exception;
}
