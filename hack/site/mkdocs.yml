# The site of `make docs`. hooks.py takes the navigation from docs/README.md.
site_name: TauDaemon
docs_dir: ../../docs
site_dir: ../../bin/site
use_directory_urls: false # so a relative path in raw HTML means the same as in the repository
hooks: [hooks.py]

validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn

theme:
  name: material
  custom_dir: theme
  font: false # the system's fonts, and no request to Google
  icon:
    logo: material/shield-check
  features:
    - content.code.copy
    - navigation.footer
    - navigation.tabs
    - navigation.top
    - search.highlight
    - toc.follow
  palette:
    - media: "(prefers-color-scheme)"
      toggle: {icon: material/brightness-auto, name: Switch to light mode}
    - media: "(prefers-color-scheme: light)"
      scheme: default
      toggle: {icon: material/weather-sunny, name: Switch to dark mode}
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      toggle: {icon: material/weather-night, name: Follow the system's mode}
extra_css: [site.css]

plugins:
  - search:
      separator: '[\s\-,:;!=\[\]()"`/.]+' # "capital" finds spec.economics.capital

markdown_extensions:
  - tables
  - toc:
      permalink: true
      toc_depth: 3
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}} # GitHub's anchors
  - pymdownx.highlight
  - pymdownx.tasklist
  - pymdownx.superfences
