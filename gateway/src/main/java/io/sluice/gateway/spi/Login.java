package io.sluice.gateway.spi;

import io.sluice.tenantmanager.api.Credential;

/**
 * The credential and settings with which a client logs in.
 *
 * @param credential proves the client's identity
 * @param clientName any name for people to read; may be empty
 * @param silenceMs how long the client may send nothing before it counts as lost; 0 for no limit
 * @param features the bits of {@link io.sluice.protocol.frame.Features} that the protocol uses
 * @param resumeToken the token of an earlier connection whose consumers the client will resume, or empty
 */
public record Login(Credential credential, String clientName, int silenceMs, long features, byte[] resumeToken) {
    private static final byte[] NO_TOKEN = {};

    /** Returns a login without a client name, features or resume token. */
    public static Login of(Credential credential, int silenceMs) {
        return new Login(credential, "", silenceMs, 0, NO_TOKEN);
    }
}
