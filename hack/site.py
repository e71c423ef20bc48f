"""Hooks of MkDocs that make a site of pages which are written to be read in the repository."""

import posixpath
import re
from pathlib import Path


def on_config(config):
    """The navigation is the index: its headings, and the pages of docs/ under each."""
    index = Path(config["docs_dir"], "README.md").read_text()
    config["nav"] = ["README.md"]
    for section in index.split("\n## ")[1:]:
        if pages := re.findall(r"\]\((\w[^)#]*\.md)\)", section):
            config["nav"].append({section.partition("\n")[0]: pages})


def on_page_markdown(markdown, page, config, **_):
    """Links that leave docs/ go to the repository."""

    def link(match):
        path = posixpath.normpath(posixpath.join("docs", posixpath.dirname(page.file.src_uri), match[1]))
        return match[0] if path.startswith("docs/") else f"]({config['repo_url']}/blob/main/{path})"

    return re.sub(r"\]\((\.\./[^)]*)\)", link, markdown)
