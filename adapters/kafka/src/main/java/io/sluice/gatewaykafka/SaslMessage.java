package io.sluice.gatewaykafka;

/** The content of a client's SASL message, whatever its mechanism. Nothing in it is verified yet. */
sealed interface SaslMessage {
    record Shown(String tenant, String group, String secret) implements SaslMessage {
        /** Without the secret. */
        @Override
        public String toString() {
            return "Shown[" + tenant + "/" + group + "]";
        }
    }

    record Unusable(String problem) implements SaslMessage {}
}
