"""MkDocs hooks that make a site of Markdown that was written to be read in the repository.

The home page is README.md. The navigation is docs/README.md: a part for each "##" heading, a group
for each "###" heading, and a page for each list item that begins with a link. The pages in
docs/internals are left out of the search.

A link may leave docs/. The repository has no public address, so the site gets a copy of the target
below repository/: Markdown as a page, source code as a listing, and a folder as its README or a
list of its files. Every Markdown file is included, so MkDocs checks the anchors of all of them.
"""

import logging
import posixpath
import re
import subprocess
from html import escape, unescape
from itertools import cycle
from pathlib import Path

from mkdocs.structure.files import File, InclusionLevel

ROOT = Path(__file__).resolve().parents[2]
IMAGES = (".gif", ".jpg", ".png", ".svg", ".webp")
PHONE_COLUMNS = 44  # characters of a table that fit a screen of 375 px
MOVED = {"README.md": "index.md", "docs/README.md": "contents.md"}

# What makes a browser ask another host: any tag but a link, or a style sheet.
EXTERNAL = re.compile(
    r"""(?:<(?!a\s)\w+[^<>]*?[\s:](?:src|srcset|href|data|poster)\s*=|url\(|@import)"""
    r"""\s*["']?(?P<url>(?:https?:)?//[^\s"')>]+)""",
    re.IGNORECASE,
)

BUTTONS = """<p>
<a class="md-button md-button--primary" href="#install-the-operator">Install</a>
<a class="md-button" href="trust/limitations.html">What can go wrong</a>
</p>"""

# Code is matched too, so that what looks like a link in it is skipped.
LINK = re.compile(
    r"^```.*?^```$|`[^`]+`"
    r'|(?P<before>\]\(|\b(?:src|srcset)=")(?P<path>[^\s)"#:]+)(?=[)"#]| ")',
    re.MULTILINE | re.DOTALL,
)

log = logging.getLogger("mkdocs.hooks")


def site_path(path):
    """Returns where a file or folder of the repository is among the site's sources."""
    if path in MOVED:
        return MOVED[path]
    if path.startswith("docs/"):
        return path.removeprefix("docs/")
    # Web servers hide names that begin with a dot.
    copy = "repository/" + re.sub(r"(^|/)\.", r"\1_", path)
    return copy if path.endswith((".md", *IMAGES)) else copy + ".md"


def listed_pages(text):
    """Returns a navigation entry for each list item in a piece of docs/README.md."""
    items = re.findall(r"^- \[(.+?)\]\((.+?)\)", text, re.MULTILINE)
    return [{title: site_path(posixpath.normpath("docs/" + path))} for title, path in items]


def on_config(config):
    index = (ROOT / "docs/README.md").read_text("utf-8")
    config.nav = [{"Home": "index.md"}]
    for part in index.split("\n## ")[1:]:
        title = part.partition("\n")[0]
        ungrouped, *groups = part.split("\n### ")
        sections = [{group.partition("\n")[0]: listed_pages(group)} for group in groups]
        config.nav.append({title: listed_pages(ungrouped) + sections})
    config.nav.append({"All pages": MOVED["docs/README.md"]})


def on_files(files, config):
    files.remove(files.get_file_from_path("README.md"))  # see MOVED
    known = repository_paths()
    todo = sorted(path for path in known if path.endswith(".md") and "/testdata/" not in path)
    done = set()
    while todo:
        path = todo.pop()
        if path in done:
            continue
        done.add(path)
        file = files.get_file_from_path(site_path(path))
        if file is None:
            file = File.generated(config, site_path(path), content=copy(path, known), inclusion=InclusionLevel.NOT_IN_NAV)
            files.append(file)
        if path.endswith(".md"):
            file.content_string, targets = relink(path, known)
            todo += targets


def on_page_markdown(markdown, page, **_):
    """Keeps the pages for developers out of the search."""
    if page.file.src_uri.startswith("internals/"):
        page.meta["search"] = {"exclude": True}
    return markdown


def on_page_content(html, page, **_):
    """Lays out the README as a home page, with its introduction next to its first manifest."""
    if "```mermaid" in page.markdown:
        log.warning("%s: expected an SVG file, found a Mermaid diagram, which needs a CDN", page.file.src_uri)
    html = re.sub(r"<table>.*?</table>", label_cells, html, flags=re.DOTALL)
    if not page.is_homepage:
        return html
    page.meta["hide"] = ["navigation", "toc"]
    pitch, manifest, rest = re.split(r'(<div class="[^"]*highlight">.*?</div>)', html, maxsplit=1, flags=re.DOTALL)
    return f'<div class="home"><div class="hero"><div>{pitch}{BUTTONS}</div>{manifest}</div>{rest}</div>'


def label_cells(match):
    """Marks a table that is too wide for a phone, and gives its cells the headings that site.css shows there."""
    table = match[0]
    rows = [
        [unescape(re.sub(r"<[^>]*>", "", cell)) for cell in re.findall(r"<t[hd]\b[^>]*>(.*?)</t[hd]>", row, re.DOTALL)]
        for row in table.split("</tr>")[:-1]
    ]
    if sum(max(map(len, column)) + 2 for column in zip(*rows)) <= PHONE_COLUMNS:
        return table
    headings = cycle(rows[0])

    def label(_):
        heading = next(headings)
        return f'<td data-heading="{escape(heading)}"' if heading else "<td"

    return re.sub(r"<td\b", label, table).replace("<table>", "<table data-stacked>", 1)


def on_post_page(html, **_):
    """Adds what the theme lacks: a name for its search dialog."""
    return html.replace('data-md-component="search" role="dialog"', 'data-md-component="search" role="dialog" aria-label="Search"')


def on_post_build(config):
    """Warns of each script, style, font or image of another host, which fails a strict build."""
    for file in Path(config.site_dir).rglob("*"):
        if file.suffix in (".css", ".html", ".svg"):
            for match in EXTERNAL.finditer(file.read_text("utf-8")):
                log.warning("%s: expected only files of the site, found %s", file, match["url"])


def repository_paths():
    """Returns the files that git has or would add, and their folders."""
    command = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"]
    names = subprocess.check_output(command, cwd=ROOT, encoding="utf-8").split("\0")
    files = [Path(name) for name in names if (ROOT / name).is_file()]
    return {path.as_posix() for file in files for path in (file, *file.parents)}


def relink(page, known):
    """Returns a page's text with links for the site, and the paths that they lead to."""
    targets = []

    def replace(match):
        if not match["path"]:
            return match[0]
        target = posixpath.normpath(posixpath.join(posixpath.dirname(page), match["path"]))
        if target + "/README.md" in known:
            target += "/README.md"
        if target not in known:
            log.warning("%s: the link %s leads nowhere", page, match["path"])
            return match[0]
        targets.append(target)
        return match["before"] + relative(target, page)

    return LINK.sub(replace, (ROOT / page).read_text("utf-8")), targets


def relative(target, page):
    return posixpath.relpath(site_path(target), posixpath.dirname(site_path(page)) or ".")


def copy(path, known):
    """Returns the site's source for a file or folder outside docs/."""
    if path.endswith((".md", *IMAGES)):
        return (ROOT / path).read_bytes()
    head = f"---\nsearch:\n  exclude: true\n---\n\n# {path}\n\n"
    if (ROOT / path).is_dir():
        names = sorted(posixpath.relpath(other, path) for other in known if posixpath.dirname(other) == path)
        return head + "This folder of the repository contains:\n\n" + "".join(f"- `{name}`\n" for name in names)
    language = Path(path).suffix.lstrip(".") or "text"
    return f"{head}``````{language}\n{(ROOT / path).read_text('utf-8', 'replace')}\n``````\n"
