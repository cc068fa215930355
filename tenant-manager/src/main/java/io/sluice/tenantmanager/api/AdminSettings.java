package io.sluice.tenantmanager.api;

import java.util.List;

/**
 * Settings of the admin interface.
 *
 * @param tokens the admin tokens, which may change while the node runs
 * @param maxBodyBytes largest request body
 * @param clientSecret of the console at the sign-in provider, or empty
 * @param providerCa PEM file with further authorities of identity providers, or empty
 * @param secretBesideData whether this node's data folder holds the cluster's secret
 */
public record AdminSettings(
        AdminTokens tokens, int maxBodyBytes, String clientSecret, String providerCa, boolean secretBesideData) {
    public static final String SECRET_BESIDE_DATA =
            "the cluster's secret is in the data folder, so a copy of that folder can be decrypted:"
                    + " move the file to another volume, and set cluster.secretKey";

    public AdminSettings(String token, int maxBodyBytes) {
        this(new AdminTokens(List.of(token), System::currentTimeMillis), maxBodyBytes, "", "", false);
    }

    @Override
    public String toString() {
        return "AdminSettings[token hidden, maxBodyBytes=" + maxBodyBytes + "]";
    }
}
