#!/usr/bin/env bash
# Compares federated with central training on a running cluster. See README.md.
set -euo pipefail
usage="usage: run.sh MINILM_FOLDER BANKING77_FOLDER"
encoder=${1:?$usage} data=${2:?$usage} here=$(dirname "$0")
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT

# One table with a split column keeps the published test set.
python3 - "$data" >"$work/banking77.csv" <<'PYTHON'
import csv, sys
table = csv.writer(sys.stdout)
table.writerow(["text", "category", "split"])
for split in ("train", "test"):
    with open(f"{sys.argv[1]}/{split}.csv", newline="", encoding="utf-8") as rows:
        table.writerows([row["text"], row["category"], split] for row in csv.DictReader(rows))
PYTHON
oml dataset import banking77 "$work/banking77.csv" --split-by split
oml model import minilm "$encoder"

for trained in head lora; do
    oml federated-job simulate "$here/simulate-$trained.yaml"
    oml federated-job show "banking77-$trained"
    oml train "$here/central-$trained.yaml" --follow
done
