package io.sluice.gatewayeventbus;

/** What a connection has once its client is logged in. */
record BridgeParts(
        AwaitedReplies awaited,
        OwedReplies owed,
        BridgeSends sends,
        BridgeHandlers handlers,
        BridgeDeliveries deliveries) {
    static BridgeParts of(BridgeConnection client) {
        AwaitedReplies awaited = new AwaitedReplies(client);
        OwedReplies owed = new OwedReplies(client);
        return new BridgeParts(
                awaited,
                owed,
                new BridgeSends(client, awaited, owed),
                new BridgeHandlers(client),
                new BridgeDeliveries(client.wire, awaited));
    }

    /** Ends their timers too. */
    void end() {
        deliveries.end();
        awaited.clear();
        owed.clear();
    }
}
