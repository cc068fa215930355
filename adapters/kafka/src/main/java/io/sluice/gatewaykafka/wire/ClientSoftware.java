package io.sluice.gatewaykafka.wire;

/** Recognizes a client's library by what it says in ApiVersions. */
public final class ClientSoftware {
    public static final String JAVA = "apache-kafka-java";
    public static final String LIBRDKAFKA = "librdkafka";

    private static final int MAX_CHARS = 32;

    private ClientSoftware() {}

    /** Bindings of librdkafka may give their own name. Karafka then names the library in its version. */
    public static String of(RequestFields apiVersions) {
        String name = apiVersions.string("clientSoftwareName");
        String version = apiVersions.string("clientSoftwareVersion");
        return name.startsWith("confluent-kafka-") || version.contains(LIBRDKAFKA)
                ? LIBRDKAFKA
                : name.substring(0, Math.min(name.length(), MAX_CHARS));
    }
}
