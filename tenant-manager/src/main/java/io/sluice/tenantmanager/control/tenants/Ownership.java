package io.sluice.tenantmanager.control.tenants;

import org.jspecify.annotations.Nullable;

/**
 * The team that is responsible for a tenant, and how to contact it, for display to operators. Both are free text, and
 * empty if not given. Immutable.
 */
public record Ownership(String owner, String contact) {
    public static final Ownership NONE = new Ownership("", "");

    private static final int MAX_CHARACTERS = 200;

    /** Returns a copy with new texts. Null leaves a text unchanged. */
    public Ownership with(@Nullable String newOwner, @Nullable String newContact) {
        return new Ownership(newOwner == null ? owner : newOwner, newContact == null ? contact : newContact);
    }

    /** Returns why the text cannot be an owner or a contact, or null. */
    public static @Nullable String problem(String text) {
        if (text.codePointCount(0, text.length()) > MAX_CHARACTERS) {
            return "has more than " + MAX_CHARACTERS + " characters: shorten it";
        }
        return text.codePoints().anyMatch(Ownership::isControl)
                ? "has a line break or another control character: write one line of plain text"
                : null;
    }

    /**
     * Returns whether a character is forbidden. The ranges are fixed, because Java's character classes differ between
     * its versions and replicas must agree.
     */
    private static boolean isControl(int c) {
        boolean breaksOrTurnsLine = (c >= 0x2028 && c <= 0x202e) || (c >= 0x2066 && c <= 0x2069);
        boolean halfOfPair = c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE;
        return Character.isISOControl(c) || breaksOrTurnsLine || halfOfPair;
    }
}
