"""Hooks for MkDocs that point each link to a source file at the repository, and show tables as GitHub does."""

import posixpath
import re
from pathlib import Path

ROOT = Path(__file__).parents[2]

# Code matches first, so that a call such as As[T](node) is not taken for a link.
CODE_OR_LINK = re.compile(r"^```.*?^```$|`[^`\n]*`|\]\((?P<path>[^)#:\s]+)", re.MULTILINE | re.DOTALL)

CELL = re.compile(r"<td\b.*?</td>", re.DOTALL)


def on_page_markdown(markdown, page, config, files):
    def redirect(match):
        if match["path"] is None:
            return match[0]
        target = posixpath.normpath(posixpath.join(posixpath.dirname(page.file.src_uri), match["path"]))
        is_on_site = files.get_file_from_path(target) is not None
        if is_on_site or not (ROOT / target).exists():  # MkDocs reports what is missing
            return match[0]
        view = "tree" if (ROOT / target).is_dir() else "blob"
        return f"]({config.extra['repository']}/{view}/main/{target}"

    if "[![" in markdown:  # a picture with a link to its full size needs the room of the table of contents
        page.meta["hide"] = ["toc"]
    return CODE_OR_LINK.sub(redirect, markdown)


def on_page_content(html, page, config, files):
    # GitHub needs a backslash before a bar in a cell, even in code. There, MkDocs would show it.
    return CELL.sub(lambda cell: cell[0].replace("\\|", "|"), html)
