package io.sluice.gatewaykafka.produce;

import java.security.SecureRandom;

/** Creates producer ids. They are 63 random bits, so nothing is logged, and no client can guess another's id. */
public final class ProducerIds {
    private final SecureRandom random = new SecureRandom();

    public long next() {
        return random.nextLong() >>> 1;
    }
}
