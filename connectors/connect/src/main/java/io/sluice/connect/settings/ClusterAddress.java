package io.sluice.connect.settings;

import io.sluice.client.ClientOptions;
import io.sluice.client.SluiceUrl;
import java.nio.file.Path;

/**
 * The settings {@code url} and {@code tlsTrust}.
 *
 * @param trust a PEM file, or empty
 */
public record ClusterAddress(String url, String trust) {
    public static ClusterAddress of(YamlSection settings, String url) {
        ClusterAddress address = new ClusterAddress(url, settings.text("tlsTrust", ""));
        var unused = settings.checked("url", () -> address.options().build());
        return address;
    }

    public ClientOptions.Builder options() {
        return (trust.isEmpty()
                        ? ClientOptions.builder()
                        : ClientOptions.builder().tls(Path.of(trust)))
                .url(url);
    }

    /** Without the API key. */
    @Override
    public String toString() {
        return SluiceUrl.parse(url).toString();
    }
}
