package io.sluice.config;

/** Settings that a release had and that have no effect any more. A node takes them, and warns of them. */
record IgnoredSettings(IgnoredOfGateway gateway) {
    static final String CLIENT_MEMORY = "gateway.clientMemoryPercent limits the buffers of all clients";

    record IgnoredOfGateway(
            @Setting(value = "4MB", min = "64KB", max = "1GB", doc = CLIENT_MEMORY)
            int maxInFlightBytesPerConnection,

            @Setting(value = "8MB", min = "64KB", max = "1GB", doc = CLIENT_MEMORY)
            int maxInFlightBytesPerTenant) {}
}
