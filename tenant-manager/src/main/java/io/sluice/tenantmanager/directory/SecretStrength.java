package io.sluice.tenantmanager.directory;

import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Validates a secret that a user supplies for an API key instead of letting the server generate one. It refuses secrets
 * that are plainly not random, or that a protocol could not carry. It cannot prove that a secret is random. The
 * thresholds refuse fewer than one in a million random secrets, even short ones in hex.
 */
public final class SecretStrength {
    private static final int MIN_CHARS = 32;
    /** The length of a generated device secret. Some firmware accepts no more than 30 characters. */
    private static final int MIN_DEVICE_CHARS = 28;

    private static final int MAX_CHARS = 128;
    private static final int MIN_DISTINCT_CHARS = 7;
    private static final int MIN_UNPREDICTABLE_CHARS = 19;
    /** These need no escape in a URL, a shell or a JAAS line. Without dots, no secret looks like a JWT. */
    private static final Pattern ALPHABET = Pattern.compile("[A-Za-z0-9_-]*");

    private static final Pattern PLACEHOLDER =
            Pattern.compile("passw(or)?d|secret|change[-_]?me|example|placeholder|qwert[yz]|asdfgh");
    private static final String REMEDY = ": generate one, for example with `openssl rand -hex 32`";

    private SecretStrength() {}

    /** Returns why the secret is refused, or null. The text contains no part of the secret. */
    public static @Nullable String problem(String secret, boolean ofDevice) {
        int minChars = ofDevice ? MIN_DEVICE_CHARS : MIN_CHARS;
        if (secret.length() < minChars || secret.length() > MAX_CHARS) {
            return "a secret must have " + minChars + " to " + MAX_CHARS + " characters, and this one has "
                    + secret.length() + REMEDY;
        } else if (!ALPHABET.matcher(secret).matches()) {
            return "a secret may have only the characters A-Z a-z 0-9 _ -, since clients put it into URLs" + REMEDY;
        } else if (PLACEHOLDER.matcher(secret.toLowerCase(Locale.ROOT)).find()
                || secret.chars().distinct().count() < MIN_DISTINCT_CHARS
                || unpredictableChars(secret) < MIN_UNPREDICTABLE_CHARS) {
            return "this secret is too easy to guess, since it has repeats, sequences or a common word" + REMEDY;
        }
        return null;
    }

    /** Counts the characters that neither continue a run such as aaa, abc or 321, nor repeat an earlier triple. */
    private static int unpredictableChars(String secret) {
        int count = 2;
        for (int i = 2; i < secret.length(); i++) {
            int step = secret.charAt(i) - secret.charAt(i - 1);
            boolean inRun = Math.abs(step) <= 1 && step == secret.charAt(i - 1) - secret.charAt(i - 2);
            boolean repeated = secret.indexOf(secret.substring(i - 2, i + 1)) < i - 2;
            count += inRun || repeated ? 0 : 1;
        }
        return count;
    }
}
