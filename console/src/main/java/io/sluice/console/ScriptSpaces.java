package io.sluice.console;

import java.util.regex.Pattern;

/**
 * Removes a script's spare spaces and semicolons. Strings, templates, regular expressions and line breaks stay.
 *
 * <p>A slash begins a regular expression after an operator, an opening bracket or {@code return}. Use it once.
 */
final class ScriptSpaces {
    private static final String BEFORE_PATTERN = "(,=:[!&|?{;>";

    /** Two of these may form another token. */
    private static final String JOINING = "+-/*";

    /** The line break ends the statement too. An empty statement would be lost: write braces instead. */
    private static final Pattern SPARE_SEMICOLON =
            Pattern.compile(";\\n\\s*(?:}|(?:import|export|const|function|if) )");

    private final String script;
    private final StringBuilder out = new StringBuilder();
    private int at;

    private ScriptSpaces(String script) {
        this.script = script;
    }

    static String removed(String script) {
        ScriptSpaces spaces = new ScriptSpaces(script);
        spaces.code();
        return spaces.out.toString();
    }

    /** Copies up to the end, or through the brace that closes the present block. */
    private void code() {
        while (at < script.length()) {
            if (script.startsWith("//", at) || script.startsWith("/*", at)) {
                comment();
            } else if (script.charAt(at) == ' ' ? !separates() : isSpareSemicolon()) {
                at++;
            } else if (script.charAt(at) == '/' && beginsPattern()) {
                literal(copy());
            } else {
                char next = copy();
                if (next == '}') {
                    return;
                } else if (next == '{') {
                    code();
                } else if (next == '"' || next == '\'' || next == '`') {
                    literal(next);
                }
            }
        }
    }

    private void comment() {
        String end = script.startsWith("//", at) ? "\n" : "*/";
        while (at < script.length() && !script.startsWith(end, at)) {
            copy();
        }
    }

    /** Copies through the closing quote or slash. */
    private void literal(char end) {
        while (at < script.length()) {
            char next = copy();
            if (next == end) {
                return;
            } else if (next == '\\') {
                copy();
            } else if (end == '/' && next == '[') {
                literal(']');
            } else if (end == '`' && script.startsWith("${", at - 1)) {
                copy();
                code();
            }
        }
    }

    private boolean isSpareSemicolon() {
        return script.charAt(at) == ';'
                && SPARE_SEMICOLON.matcher(script).region(at, script.length()).lookingAt();
    }

    private boolean separates() {
        char before = out.isEmpty() ? '\n' : out.charAt(out.length() - 1);
        char after = at + 1 < script.length() ? script.charAt(at + 1) : '\n';
        return (Character.isJavaIdentifierPart(before) && Character.isJavaIdentifierPart(after))
                || (JOINING.indexOf(before) >= 0 && JOINING.indexOf(after) >= 0);
    }

    private boolean beginsPattern() {
        int last = at - 1;
        while (last > 0 && Character.isWhitespace(script.charAt(last))) {
            last--;
        }
        return last < 0
                || BEFORE_PATTERN.indexOf(script.charAt(last)) >= 0
                || script.startsWith("return", last + 1 - "return".length());
    }

    private char copy() {
        char next = script.charAt(at++);
        out.append(next);
        return next;
    }
}
