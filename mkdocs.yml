# make site
site_name: DISTORT
repo_url: https://github.com/distort-io/distort
edit_uri: edit/main/docs/
site_dir: dist/site
use_directory_urls: false
strict: true
hooks: [hack/site.py]
theme: {name: material, font: false, features: [navigation.sections]}
markdown_extensions:
  - pymdownx.superfences:
      custom_fences:
        - name: mermaid
          class: mermaid
          format: !!python/name:pymdownx.superfences.fence_code_format
