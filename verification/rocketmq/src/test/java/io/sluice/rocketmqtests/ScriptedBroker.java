package io.sluice.rocketmqtests;

import java.io.IOException;
import org.apache.rocketmq.remoting.RPCHook;

/**
 * RocketMQ or a tenant of Sluice, as a script sees it.
 *
 * @param signer signs each request, which the peer ignores
 */
record ScriptedBroker(String name, String address, RPCHook signer, TopicCreator topics) {
    /** Makes sure that a topic exists when a client asks for it. */
    interface TopicCreator {
        void create(String topic, int queueCount) throws IOException;
    }
}
