package io.rotamq.architecture;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import javax.xml.xpath.XPath;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import javax.xml.xpath.XPathNodes;
import org.w3c.dom.Node;
import org.xml.sax.SAXException;

/** The modules and their dependencies, as the poms declare them. */
final class Poms {
    private static final Path ROOT = Path.of("..");
    private static final String MODULE_PREFIX = "io.rotamq:rotamq-";
    private static final String TRANSITIVE =
            "/project/dependencies/dependency[not(scope='test' or optional='true')]";

    private Poms() {}

    static List<String> modules() {
        return select(ROOT, "/project/modules/module", ".");
    }

    /** What comes with a module, directly or through other modules, as {@code group:artifact}. */
    static Set<String> dependencies(String module) {
        Set<String> found = new TreeSet<>();
        collect(module, found);
        return found;
    }

    private static void collect(String module, Set<String> found) {
        for (String name :
                select(ROOT.resolve(module), TRANSITIVE, "concat(groupId, ':', artifactId)")) {
            if (found.add(name) && name.startsWith(MODULE_PREFIX)) {
                collect(name.substring(MODULE_PREFIX.length()), found);
            }
        }
    }

    private static List<String> select(Path directory, String elements, String value) {
        Path file = directory.resolve("pom.xml");
        try {
            Node pom =
                    DocumentBuilderFactory.newDefaultInstance()
                            .newDocumentBuilder()
                            .parse(file.toFile());
            XPath xpath = XPathFactory.newDefaultInstance().newXPath();
            List<String> values = new ArrayList<>();
            for (Node element : xpath.evaluateExpression(elements, pom, XPathNodes.class)) {
                values.add(xpath.evaluate(value, element));
            }
            return values;
        } catch (IOException
                | ParserConfigurationException
                | SAXException
                | XPathExpressionException e) {
            throw new IllegalStateException("cannot read " + file, e);
        }
    }
}
