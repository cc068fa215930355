package io.sluice.client;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A connection URL, which names the nodes, the tenant and the API key: {@code sluice://TENANT:KEY@host1,host2:7620}, or
 * {@code sluices://} for TLS.
 *
 * <p>The port of a host is the node's TCP port, 7610 by default. The node's HTTP port is the next higher port, unless
 * {@code ?http=PORT} names one for all hosts, or {@code ?http=PORT,PORT} names one for each host. Neither errors nor
 * {@link #toString} show the API key. Immutable.
 */
public final class SluiceUrl {
    private static final int DEFAULT_PORT = 7610;
    private static final Pattern URL =
            Pattern.compile("(?i)sluice(s?)://([^:@/]+):([^@]+)@([^@/?]+)/?(?:\\?http=(\\d{1,5}(?:,\\d{1,5})*))?");
    private static final Pattern HOST = Pattern.compile("([\\w.-]+|\\[[\\p{XDigit}:.]+])(?::(\\d{1,5}))?");
    private static final Pattern CREDENTIALS = Pattern.compile("(?i)(sluices?:/+)[^\\s@'\"]+");

    private final boolean tls;
    private final String tenant;
    private final String key;
    private final List<String> seeds = new ArrayList<>();
    private final List<String> servers = new ArrayList<>();

    private SluiceUrl(Matcher url) {
        tls = !url.group(1).isEmpty();
        tenant = decode(url.group(2));
        key = decode(url.group(3));
        String[] hosts = url.group(4).split(",", -1);
        String[] http = url.group(5) == null ? new String[0] : url.group(5).split(",");
        if (http.length > 1 && http.length != hosts.length) {
            throw wrong("http must name one port, or one for each host");
        }
        for (int i = 0; i < hosts.length; i++) {
            Matcher host = HOST.matcher(hosts[i]);
            if (!host.matches()) {
                throw wrong("host " + (i + 1) + " is not HOST or HOST:PORT");
            }
            int port = host.group(2) == null ? DEFAULT_PORT : port(host.group(2));
            int httpPort = http.length == 0 ? port + 1 : port(http[i % http.length]);
            seeds.add(host.group(1) + ":" + port);
            servers.add((tls ? "https://" : "http://") + host.group(1) + ":" + httpPort);
        }
    }

    /**
     * Parses a URL.
     *
     * @throws IllegalArgumentException if the text is null or not a valid Sluice URL
     */
    public static SluiceUrl parse(@Nullable String text) {
        if (text == null || text.isBlank()) {
            throw wrong("is missing; if it comes from the environment, the variable is not set");
        }
        Matcher url = URL.matcher(text.strip());
        if (!url.matches()) {
            throw wrong("expected sluice://TENANT:KEY@HOST[:PORT][,HOST...][?http=PORT], or sluices:// for TLS");
        }
        return new SluiceUrl(url);
    }

    /** Returns a text without the credentials of the URLs in it, for logs. */
    public static String redact(String text) {
        return CREDENTIALS
                .matcher(text)
                .replaceAll(url ->
                        url.group().endsWith("/TENANT:KEY") || url.group().endsWith("://") ? "$0" : "$1***");
    }

    private static int port(String digits) {
        int port = Integer.parseInt(digits);
        if (port < 1 || port > 65_535) {
            throw wrong("port " + port + " is not between 1 and 65535");
        }
        return port;
    }

    private static String decode(String text) {
        try {
            return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException quotesTheKey) {
            throw wrong("write a % in the tenant or the API key as %25");
        }
    }

    private static IllegalArgumentException wrong(String problem) {
        return new IllegalArgumentException("url: " + problem);
    }

    public boolean tls() {
        return tls;
    }

    public String tenant() {
        return tenant;
    }

    public String key() {
        return key;
    }

    /** Returns {@code host:port} of each node's TCP port. */
    public List<String> seeds() {
        return List.copyOf(seeds);
    }

    /** Returns {@code http://host:port} or {@code https://host:port} of each node's HTTP port. */
    public List<String> servers() {
        return List.copyOf(servers);
    }

    @Override
    public String toString() {
        return (tls ? "sluices://" : "sluice://") + tenant + ":***@" + String.join(",", seeds);
    }
}
