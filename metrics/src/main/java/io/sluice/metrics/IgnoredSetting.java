package io.sluice.metrics;

/**
 * A setting that Sluice accepts, but that has no effect. A {@link SettingScope} creates it.
 *
 * @param protocol a {@link SettingTable#title}
 * @param scope the kind of the setting, such as {@code queue argument}
 * @param remedy says what happens instead, and what the user can do
 * @param known false if the table lacks the name, which the client has then chosen
 */
public record IgnoredSetting(String protocol, String scope, String name, String remedy, boolean known) {
    /** Returns the text for a response that can carry a warning. */
    public String warning() {
        return "The " + scope + " '" + name + "' has no effect. " + remedy;
    }
}
