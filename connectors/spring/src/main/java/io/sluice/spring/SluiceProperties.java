package io.sluice.spring;

import io.sluice.client.ClientOptions;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.ConstructorBinding;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties {@code sluice.*}.
 *
 * @param url {@code sluice://TENANT:KEY@HOST,HOST}
 * @param name of this client, for the operator
 * @param tlsTrust a PEM file with the certificates to trust instead of the JVM's
 * @param sendTimeout how long {@link SluiceTemplate#send} waits for a confirm
 * @param exceptionReasons whether the type and the message of a listener's exception become the reason of its nack
 */
@ConfigurationProperties("sluice")
public record SluiceProperties(
        @Nullable String url,
        @DefaultValue("spring") String name,
        @Nullable Path tlsTrust,
        @DefaultValue("5s") Duration connectTimeout,
        @DefaultValue("30s") Duration sendTimeout,
        @DefaultValue("true") boolean exceptionReasons) {

    @ConstructorBinding
    public SluiceProperties {}

    /** With {@code exceptionReasons} on. */
    public SluiceProperties(
            @Nullable String url, String name, @Nullable Path tlsTrust, Duration connectTimeout, Duration sendTimeout) {
        this(url, name, tlsTrust, connectTimeout, sendTimeout, /* exceptionReasons= */ true);
    }
    /** Not checked while it is bound: Spring would print the value of the URL. */
    ClientOptions.Builder options() {
        try {
            ClientOptions.Builder options = ClientOptions.builder()
                    .url(url)
                    .name(name)
                    .connectTimeoutMs(connectTimeout.toMillis())
                    .exceptionReasons(exceptionReasons);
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
