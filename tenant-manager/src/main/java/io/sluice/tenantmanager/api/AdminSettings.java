package io.sluice.tenantmanager.api;

import java.util.List;

/**
 * The settings of the admin API.
 *
 * @param tokens the admin tokens, which may change while the node runs
 * @param maxBodyBytes the maximum size of a request body
 * @param clientSecret the console's client secret at the sign-in provider, or empty
 * @param providerCa a PEM file with additional certificate authorities for identity providers, or empty
 * @param secretBesideData whether the cluster's secret is stored in this node's data directory
 */
public record AdminSettings(
        AdminTokens tokens, int maxBodyBytes, String clientSecret, String providerCa, boolean secretBesideData) {
    public static final String SECRET_BESIDE_DATA =
            "the cluster secret is in the data directory, so a copy of that directory can be decrypted:"
                    + " move the file to another volume, and set cluster.secretKey";

    public AdminSettings(String token, int maxBodyBytes) {
        this(new AdminTokens(List.of(token), System::currentTimeMillis), maxBodyBytes, "", "", false);
    }

    @Override
    public String toString() {
        return "AdminSettings[token hidden, maxBodyBytes=" + maxBodyBytes + "]";
    }
}
