package io.sluice.config;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Checks the origins of web pages in a setting. The gateway compares them with the header {@code Origin} letter by
 * letter, so an origin that no browser sends is a mistake. Stateless.
 */
final class WebOrigins {
    private static final int MAX_COUNT = 100;
    private static final int MAX_PORT = 65_535;
    /** The web's own, and those of browser extensions and of apps that embed a browser. */
    private static final List<String> SCHEMES =
            List.of("https", "http", "chrome-extension", "moz-extension", "capacitor", "ionic", "tauri");

    private static final Pattern URL = Pattern.compile("(?<scheme>[a-z-]+)://"
            + "(?<host>[\\w-]+(?:\\.[\\w-]+){0,126}|\\[[\\p{XDigit}:]{2,39}])(?::(?<port>[1-9]\\d{0,4}))?(?:[/?#].*)?");

    private WebOrigins() {}

    /** Returns the mistakes in the list, each with its remedy. */
    static List<String> problems(List<String> origins) {
        if (origins.size() > MAX_COUNT) {
            return List.of("has " + origins.size() + " origins, allowed are " + MAX_COUNT + ": list fewer, or only *");
        }
        if (origins.equals(List.of("*"))) {
            return List.of();
        }
        return origins.stream()
                .map(WebOrigins::problem)
                .filter(Objects::nonNull)
                .toList();
    }

    private static @Nullable String problem(String origin) {
        if (origin.contains("*")) {
            return "'" + origin + "' has a wildcard: list each origin, or give only * to allow all";
        }
        Matcher url = URL.matcher(origin.toLowerCase(Locale.ROOT));
        if (!url.matches() || (url.group("port") != null && Integer.parseInt(url.group("port")) > MAX_PORT)) {
            return "'" + origin + "' is not an origin: write SCHEME://HOST or SCHEME://HOST:PORT in ASCII, such as"
                    + " https://shop.example.org";
        }
        String scheme = url.group("scheme");
        if (!SCHEMES.contains(scheme)) {
            return "'" + origin + "' has an unknown scheme: use one of " + String.join(", ", SCHEMES);
        }
        String port = url.group("port");
        boolean usualPort = port == null || List.of("https:443", "http:80").contains(scheme + ":" + port);
        String sent = scheme + "://" + url.group("host") + (usualPort ? "" : ":" + port);
        return sent.equals(origin) ? null : "'" + origin + "' is not what a browser sends: write " + sent;
    }
}
