package io.sluice.tenantmanager.api;

/**
 * Settings of the admin interface.
 *
 * @param token the operator's bearer token, not empty
 * @param maxBodyBytes largest request body
 * @param clientSecret of the console at the sign-in provider, or empty
 */
public record AdminSettings(String token, int maxBodyBytes, String clientSecret) {
    public AdminSettings(String token, int maxBodyBytes) {
        this(token, maxBodyBytes, "");
    }

    public AdminSettings {
        if (token.isBlank()) {
            throw new IllegalArgumentException("the admin token must not be empty");
        }
    }

    @Override
    public String toString() {
        return "AdminSettings[token hidden, maxBodyBytes=" + maxBodyBytes + "]";
    }
}
