using System.Text.Json;
using OrleansMl.Benchmarks.Operations;
using OrleansMl.Benchmarks.Training;
using OrleansMl.Client;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Work;
using OrleansMl.TestSupport.Datasets;

namespace OrleansMl.Benchmarks.Datasets;

/// <summary>
/// Measures the false positives of data validation on identically distributed rows, and its detection of injected faults. Uses the tables
/// benchmark's data.
/// </summary>
internal static class ValidationBench
{
    public static async Task<BenchReport> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        if (!Directory.Exists(options.Data) || TablesBench.Seeds(options).Count == 0)
            return BenchReport.Skipped(
                "tables",
                $"{options.Data} has no folder of tables; name one that has with --data"
            );

        await using var silo = await BenchSilo.StartAsync(["gateway", "train"], cancellationToken);
        using var client = new OrleansMlClient(
            new OrleansMlClientOptions { Endpoints = [silo.Url] }
        );
        var (splits, alarms) = (0, 0);
        var kinds = PlantedFaults
            .Names.Take(options.Scaled(PlantedFaults.Names.Count, min: 2))
            .ToList();
        var named = kinds.ToDictionary(name => name, _ => (Named: 0, Planted: 0));
        foreach (var folder in TablesBench.Seeds(options))
        {
            foreach (var file in Directory.GetFiles(folder, "*.train.csv").Order())
            {
                var before = await ImportAsync("before", file);
                var test = file.Replace(".train.", ".test.", StringComparison.Ordinal);
                var report = await CheckAsync(test, before);
                splits++;
                if (report.Anomalies.Count > 0)
                {
                    alarms++;
                    await TellAsync("false alarm", test, report);
                }
                var faults = new PlantedFaults(
                    await File.ReadAllLinesAsync(test, cancellationToken)
                );
                foreach (var fault in kinds)
                {
                    if (faults.Plant(fault, splits) is not var (csv, columns))
                        continue;
                    var spoiled = Path.GetTempFileName();
                    await File.WriteAllTextAsync(spoiled, csv, cancellationToken);
                    var found = await CheckAsync(spoiled, before);
                    File.Delete(spoiled);
                    var isNamed = found.Anomalies.Any(anomaly =>
                        fault == PlantedFaults.Twice
                            ? anomaly.Kind is AnomalyKind.RepeatedRows
                            : columns.Any(column =>
                                anomaly.Text.Contains($"'{column}'", StringComparison.Ordinal)
                            )
                    );
                    var (so, far) = named[fault];
                    named[fault] = (so + (isNamed ? 1 : 0), far + 1);
                    if (!isNamed)
                        await TellAsync($"not named: {fault} of {columns[0]}", test, found);
                }
            }
        }
        return new BenchReport(
            BenchReport.DescribeMachine(),
            [
                new BenchRow(
                    "false alarms",
                    $"of {splits} clean splits",
                    alarms,
                    null,
                    null,
                    "≤ 4 %",
                    alarms <= 0.04 * splits
                ),
                .. named.Select(fault => new BenchRow(
                    fault.Key,
                    $"named of {fault.Value.Planted}",
                    fault.Value.Named,
                    null,
                    null,
                    "all",
                    fault.Value.Named == fault.Value.Planted
                )),
            ]
        );

        Task<DatasetManifest> ImportAsync(string name, string file) =>
            client.Datasets.ImportAsync(name, [file], cancellationToken: cancellationToken);

        async Task<DataReport> CheckAsync(string file, DatasetManifest before)
        {
            var rows = await ImportAsync("rows", file);
            var work = await client.Work.SubmitAsync(
                "validate",
                $"dataset: {rows.Id}\nagainst: {before.Id}\n",
                cancellationToken: cancellationToken
            );
            await foreach (var next in client.Work.WatchAsync(work.Id, cancellationToken))
                work = next;
            return work.Phase is WorkPhase.Succeeded
                ? JsonSerializer.Deserialize<DataReport>(work.Result!, ContractsJson.Options)!
                : throw new InvalidOperationException($"{file}: {work.Error}");
        }

        static Task TellAsync(string what, string file, DataReport report) =>
            Console.Error.WriteLineAsync(
                $"{what}, {Path.GetFileName(Path.GetDirectoryName(file))}/{Path.GetFileName(file)}: {string.Join("; ", report.Anomalies.Select(anomaly => anomaly.Text))}",
                CancellationToken.None
            );
    }
}
