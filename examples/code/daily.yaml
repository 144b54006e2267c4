# Runs a notebook every morning, and a script if the notebook found late parcels.
schedule: { cron: "0 6 * * *", time_zone: Europe/Berlin }
steps:
  report:
    do: notebook
    with:
      code: report.ipynb
      datasets: [deliveries]
      parameters: { day: "${date}", days: 1 }
  announce:
    do: script
    if: report.results.late > 0
    with:
      entry: announce.py
      source: |
        import sys
        print(sys.argv[1], "late parcels on", sys.argv[2])
      args: ["${report.results.late}", "${date}"]
