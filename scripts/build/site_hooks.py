"""MkDocs hooks that let the site use the repository's pages as they are.

The site has the repository's layout, so that a relative link means the same there and on GitHub.
"""

import os
import re
from pathlib import Path

from mkdocs.config.defaults import MkDocsConfig
from mkdocs.structure.files import File, Files
from mkdocs.structure.pages import Page
from mkdocs.utils import get_relative_url

ROOT = Path(__file__).resolve().parents[2]
INDEX = "docs/README.md"
MERMAID = "assets/mermaid.js"
RELATIVE_LINK = re.compile(r"""(?:]\(|src=")([^\s):#"]+)[\s)#"]""")
INDEX_ROW = re.compile(r"\| *\[(.+?)]\(([^)#]+)\)")


def on_config(config: MkDocsConfig) -> None:
    others = sorted(page.name for page in ROOT.glob("*.md") if page.name != "README.md")
    config.nav = [{"Overview": "README.md"}, {"Contents": INDEX}, *sections(INDEX), {"Project": others}]
    config.nav += sections("CONTRIBUTING.md")
    config.watch = [str(page) for page in ROOT.glob("*.md")]


def sections(index: str) -> list[dict[str, list[dict[str, str]]]]:
    """Each heading of a page, with the pages that begin the rows of its tables."""
    found = []
    folder = Path(index).parent
    for section in re.split(r"(?m)^## ", (ROOT / index).read_text("utf-8"))[1:]:
        heading, *lines = section.splitlines()
        rows = filter(None, map(INDEX_ROW.match, lines))
        if pages := [{row[1].replace("`", ""): os.path.normpath(folder / row[2])} for row in rows]:
            found.append({heading: pages})
    return found


def on_files(files: Files, config: MkDocsConfig) -> Files:
    theme = [file for file in files if file.src_dir != config.docs_dir]
    own = [
        File(path.relative_to(ROOT).as_posix(), str(ROOT), config.site_dir, config.use_directory_urls)
        for path in sorted(pages_and_linked_files())
    ]
    return Files([*own, *theme, File.generated(config, MERMAID, abs_src_path=os.environ["MERMAID_SCRIPT"])])


def pages_and_linked_files() -> set[Path]:
    """MkDocs reports a link whose target is not among these."""
    found = {*ROOT.glob("*.md"), ROOT / INDEX, *ROOT.glob("docs/*/**/*.md")}
    unread = list(found)
    while unread:
        page = unread.pop()
        for link in RELATIVE_LINK.findall(page.read_text("utf-8")):
            target = (page.parent / link).resolve()
            if target in found or not target.is_file() or not target.is_relative_to(ROOT):
                continue
            found.add(target)
            if target.suffix == ".md":
                unread.append(target)
    return found


def on_page_content(html: str, page: Page, **_: object) -> str:
    # In a table, GitHub needs a backslash before a pipe in code, and Python-Markdown would show it.
    html = re.sub(r"(?s)<td.*?</td>", lambda cell: cell[0].replace("\\|", "|"), html)
    # The theme would fetch Mermaid from another host if the page had not loaded it.
    if 'class="mermaid"' in html:
        html += f'<script src="{get_relative_url(MERMAID, page.url)}"></script>'
    return html
