package io.sluice.spring;

import io.sluice.client.ClientOptions;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties {@code sluice.*}.
 *
 * @param url {@code sluice://TENANT:KEY@HOST,HOST}
 * @param name of this client, for the operator
 * @param tlsTrust a PEM file with the certificates to trust instead of the JVM's
 * @param sendTimeout how long {@link SluiceTemplate#send} waits for a confirm
 */
@ConfigurationProperties("sluice")
public record SluiceProperties(
        @Nullable String url,
        @DefaultValue("spring") String name,
        @Nullable Path tlsTrust,
        @DefaultValue("5s") Duration connectTimeout,
        @DefaultValue("30s") Duration sendTimeout) {
    /** Not checked while it is bound: Spring would print the value of the URL. */
    ClientOptions.Builder options() {
        try {
            ClientOptions.Builder options =
                    ClientOptions.builder().url(url).name(name).connectTimeoutMs(connectTimeout.toMillis());
            return tlsTrust == null ? options : options.tls(tlsTrust);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("sluice." + e.getMessage());
        }
    }

    @Override
    public String toString() {
        return "SluiceProperties[name=" + name + "]";
    }
}
