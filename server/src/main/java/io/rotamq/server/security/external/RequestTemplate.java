package io.rotamq.server.security.external;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.config.settings.HttpSettings;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/** Makes a hook's requests. Each value is encoded for the place where a template puts it. */
final class RequestTemplate {
    static final String FORM = "application/x-www-form-urlencoded";
    private static final String CONTENT_TYPE = "Content-Type";

    /** EMQX's default headers include these, which the HTTP client manages itself. */
    private static final List<String> MANAGED =
            List.of("connection", "keep-alive", "content-length", "transfer-encoding");

    private static final Pattern HEADER_NAME =
            Pattern.compile("(?i)(?!expect$|upgrade$)[\\w!#$%&'*+.^`|~-]+");
    private static final Pattern HEADER_VALUE = Pattern.compile("[\\t -~\\x80-\\xff]*");

    private final HttpSettings.Hook hook;
    private final Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    private final ObjectNode body;

    /**
     * Checks the templates; the message of a failure is for operators.
     *
     * @param names the placeholders that they may use
     */
    RequestTemplate(HttpSettings.Hook hook, List<String> names) throws IOException {
        this.hook = hook;
        for (String name : Placeholders.namesIn(hook.url() + hook.headers() + hook.body())) {
            if (!names.contains(name)
                    && !name.equals(Placeholders.CERTIFICATE)
                    && !name.startsWith(Placeholders.ATTRIBUTE)) {
                throw new IOException(
                        "%s: ${%s} is not a placeholder; allowed: %s, cert_pem, client_attrs.NAME"
                                .formatted(hook.key(), name, String.join(", ", names)));
            }
        }
        if (hook.url().matches("[^/]*//[^/?]*\\$\\{.*")) {
            throw new IOException(hook.key() + ".url: the host and port cannot have placeholders");
        }
        HttpCaller.url(hook.key() + ".url", Placeholders.fill(hook.url(), _ -> "x"));
        if (hook.method() == HttpSettings.Method.POST) {
            headers.put(CONTENT_TYPE, "application/json");
        }
        for (String line : hook.headers().lines().filter(each -> !each.isBlank()).toList()) {
            addHeader(line);
        }
        this.body = body(hook, names);
    }

    private void addHeader(String line) throws IOException {
        String[] parts = line.split(":", 2);
        String name = parts[0].strip();
        if (parts.length < 2) {
            throw new IOException(hook.key() + ".headers: each must have the form \"Name: value\"");
        }
        if (!MANAGED.contains(name.toLowerCase(Locale.ROOT))) {
            if (!HEADER_NAME.matcher(name).matches()
                    || !HEADER_VALUE.matcher(parts[1].strip()).matches()) {
                throw new IOException(
                        hook.key() + ".headers: \"" + name + "\" is invalid or cannot be set");
            }
            headers.put(name, parts[1].strip());
        }
    }

    private static ObjectNode body(HttpSettings.Hook hook, List<String> names) throws IOException {
        if (hook.body().isEmpty()) {
            ObjectNode all = JsonMapper.shared().createObjectNode();
            names.forEach(name -> all.put(name, "${" + name + "}"));
            return all;
        }
        String problem =
                hook.key() + ".body: is not a JSON object; placeholders go inside its strings";
        try {
            if (JsonMapper.shared().readTree(hook.body()) instanceof ObjectNode object) {
                return object;
            }
            throw new IOException(problem);
        } catch (JacksonException quotesTheText) {
            throw new IOException(problem);
        }
    }

    /** Null if a value would make the URL's path lead elsewhere. */
    HttpCaller.@Nullable Request request(Map<String, String> values) {
        UnaryOperator<String> value = name -> values.getOrDefault(name, "");
        String url = Placeholders.fill(hook.url(), name -> encoded(value.apply(name)));
        if (hasDotSegment(url) && !hasDotSegment(hook.url())) {
            return null;
        }
        JsonNode fields = filled(body, value);
        String content = null;
        if (hook.method() == HttpSettings.Method.POST) {
            boolean isForm = headers.getOrDefault(CONTENT_TYPE, "").startsWith(FORM);
            content = isForm ? form(fields) : fields.toString();
        } else if (!fields.isEmpty()) {
            url += (url.contains("?") ? "&" : "?") + form(fields);
        }
        Map<String, String> lines = new TreeMap<>(headers);
        lines.replaceAll(
                (_, template) -> Placeholders.fill(template, name -> printable(value.apply(name))));
        return new HttpCaller.Request(URI.create(url), lines, content);
    }

    /** Some servers decode a path before they resolve it. */
    private static boolean hasDotSegment(String url) {
        return Stream.of(url.split("\\?", 2)[0].split("/|%2F|%5C", -1))
                .anyMatch(segment -> segment.equals(".") || segment.equals(".."));
    }

    private static JsonNode filled(JsonNode template, UnaryOperator<String> value) {
        if (template instanceof ObjectNode object) {
            ObjectNode copy = object.objectNode();
            object.forEachEntry((name, field) ->
                    copy.set(Placeholders.fill(name, value), filled(field, value)));
            return copy;
        }
        if (template instanceof ArrayNode array) {
            return array.arrayNode()
                    .addAll(array.valueStream().map(each -> filled(each, value)).toList());
        }
        return template.isString()
                ? StringNode.valueOf(Placeholders.fill(template.asString(), value))
                : template;
    }

    private static String form(JsonNode fields) {
        return fields.propertyStream()
                .map(field ->
                        encoded(field.getKey())
                                + "="
                                + encoded(
                                        field.getValue().isString()
                                                ? field.getValue().asString()
                                                : field.getValue().toString()))
                .collect(Collectors.joining("&"));
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, UTF_8).replace("+", "%20");
    }

    /**
     * Percent-encodes what a header cannot hold. That includes the percent sign and outer spaces,
     * or two user names could arrive as one.
     */
    private static String printable(String text) {
        return text.codePoints()
                .mapToObj(c ->
                        c >= ' ' && c <= '~' && c != '%'
                                ? Character.toString(c)
                                : encoded(Character.toString(c)))
                .collect(Collectors.joining())
                .replaceAll("^ | $", "%20");
    }
}
