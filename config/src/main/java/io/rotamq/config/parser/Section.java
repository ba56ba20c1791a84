package io.rotamq.config.parser;

import java.util.List;

/**
 * A section of the reference page.
 *
 * @param intro a paragraph of Markdown; may be empty
 * @param settings in the order of the page
 */
public record Section(String title, String intro, List<Setting<?>> settings) {
    public Section {
        settings = List.copyOf(settings);
    }
}
