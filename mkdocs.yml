# Build with scripts/site. Its hooks choose the files, and take the navigation from docs/README.md and CONTRIBUTING.md.
site_name: RotaMQ
site_description: An MQTT broker for worker pools
site_dir: target/site
use_directory_urls: false
hooks: [scripts/build/site_hooks.py]

strict: true
validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn
# Only the manual's own pages must be in the index.
not_in_nav: |
  *
  !/docs/**

theme:
  name: material
  font: false # they would come from another host
  features: [content.code.copy, navigation.footer, navigation.top, search.highlight]
  palette:
    - {media: "(prefers-color-scheme: light)", scheme: default}
    - {media: "(prefers-color-scheme: dark)", scheme: slate}

# These make Python-Markdown read a page as GitHub does.
markdown_extensions:
  - mdx_truly_sane_lists
  - pymdownx.highlight
  - pymdownx.superfences:
      custom_fences:
        - {name: mermaid, class: mermaid, format: !!python/name:pymdownx.superfences.fence_code_format ""}
  - toc:
      permalink: true
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}
