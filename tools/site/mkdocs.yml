# The site of the manual. The script build sets PAGES.
site_name: caulk
site_url: https://caulk-go.github.io/caulk/
docs_dir: !ENV PAGES
use_directory_urls: false # so a relative path in HTML means the same as in the repository
hooks: [sources.py]
extra_css: [tools/site/wide.css]

# The site loads nothing from other hosts. With repo_url or a font, it would.
extra:
  repository: https://github.com/caulk-go/caulk

theme:
  name: material
  font: false
  features: [content.code.copy, navigation.footer, search.highlight]
  palette:
    - {media: "(prefers-color-scheme: light)", scheme: default}
    - {media: "(prefers-color-scheme: dark)", scheme: slate}

plugins:
  - search:
      separator: '[\s\-,:;.=()\[\]"/]+' # so Effort finds Options.Effort

markdown_extensions:
  - pymdownx.highlight
  - pymdownx.superfences
  - toc:
      permalink: true
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}} # the anchors of GitHub

validation:
  omitted_files: warn
  unrecognized_links: warn
  anchors: warn

nav:
  - Overview: README.md
  - Contents: docs/README.md
  - Start:
      - docs/setup.md
      - docs/concepts.md
      - docs/verdicts.md
      - docs/comparison.md
  - Algorithms:
      - docs/algorithms/retries.md
      - docs/algorithms/fixes.md
      - docs/algorithms/recipes.md
      - docs/algorithms/agents.md
      - docs/algorithms/networks.md
      - docs/algorithms/disks.md
      - docs/algorithms/timers.md
      - docs/algorithms/properties.md
      - docs/algorithms/liveness.md
      - docs/algorithms/observers.md
      - docs/algorithms/refinement.md
      - docs/algorithms/effort.md
      - docs/algorithms/nightly.md
      - docs/algorithms/proofs.md
      - docs/algorithms/scale.md
      - docs/algorithms/regressions.md
      - docs/algorithms/mutation.md
      - docs/algorithms/conform.md
      - docs/algorithms/gaps.md
      - docs/algorithms/tutorial.md
      - docs/algorithms/marks.md
      - docs/algorithms/catalogue.md
      - Reference:
          - docs/reference/agents.md
          - docs/reference/networks.md
          - docs/reference/properties.md
          - docs/reference/effort.md
          - docs/reference/search.md
  - Libraries:
      - docs/libraries/tutorial.md
      - docs/libraries/adapters.md
      - docs/libraries/gaps.md
      - Reference:
          - docs/reference/adapters.md
  - Services:
      - docs/services/tutorial.md
      - docs/services/jobs.md
      - docs/services/postgres.md
      - docs/services/redis.md
      - docs/services/http.md
      - docs/services/fakes.md
      - docs/services/own-fakes.md
      - docs/services/races.md
      - docs/services/recipes.md
      - docs/services/verdicts.md
      - docs/services/debugging.md
      - docs/services/rules.md
      - docs/services/troubleshooting.md
      - docs/services/gaps.md
      - Reference:
          - docs/reference/service-rules.md
          - docs/reference/backends.md
          - docs/reference/service-refusals.md
  - Clusters:
      - docs/clusters/tutorial.md
      - docs/clusters/existing.md
      - docs/clusters/workloads.md
      - docs/clusters/setup.md
      - docs/clusters/faults.md
      - docs/clusters/backends.md
      - docs/clusters/failures.md
      - docs/clusters/gaps.md
      - Reference:
          - docs/reference/simulation.md
          - docs/reference/linux.md
          - docs/reference/processes.md
  - Agents in production:
      - docs/running/ship.md
      - docs/running/upgrade.md
      - docs/running/nodes.md
      - docs/running/side-effects.md
      - docs/running/migrations.md
      - docs/running/versions.md
      - docs/running/tls.md
      - docs/running/operating.md
      - docs/running/unchecked.md
      - docs/running/backups.md
      - docs/running/traces.md
      - Reference:
          - docs/reference/node.md
          - docs/reference/delivery.md
          - docs/reference/data-loss.md
          - docs/reference/versions.md
          - docs/reference/traces.md
          - docs/reference/metrics.md
          - docs/reference/limits.md
  - Reference for all uses:
      - docs/reference/caveats.md
      - docs/reference/errors.md
      - docs/reference/reports.md
      - docs/reference/commands.md
      - docs/reference/ci.md
      - docs/reference/browser.md
      - docs/glossary.md
      - docs/upgrading.md
      - docs/figures.md
      - docs/findings.md
      - CHANGELOG.md
  - Go API: https://pkg.go.dev/github.com/caulk-go/caulk
  - Paths to step through: # make pages writes them
      - Paxos loses a disk: https://caulk-go.github.io/caulk/pages/mark2.html
      - A lock service: https://caulk-go.github.io/caulk/pages/index.html
      - Raft commits an old entry: https://caulk-go.github.io/caulk/pages/raft-oldterm.html
