using System.Diagnostics;
using System.Globalization;
using OrleansMl.Benchmarks.Operations;
using OrleansMl.Client;
using OrleansMl.Contracts.Datasets;
using ParquetSharp;

namespace OrleansMl.Benchmarks.Features;

/// <summary>Reads of 250 features of one key among a million, by HTTP and inside the silo.</summary>
internal sealed class FeatureReads(BenchOptions options)
{
    private const int Features = 250;

    private int Keys => options.Scaled(1_000_000);

    private int Parts => options.IsSmokeTest ? 2 : 10;

    private int Reads => options.Scaled(20_000);

    private int Rounds => Math.Min(5, options.Rounds);

    public async Task<IEnumerable<BenchRow>> RunAsync(BenchSilo silo, CancellationToken stop)
    {
        using var client = FeaturesBench.Connect(silo);
        await PublishAsync(silo, client, Keys, stop);
        using var http = new HttpClient { BaseAddress = silo.Url };
        await ReadAsync(http, ["whole"], Keys, stop);
        List<double> alone = [];
        List<double> inside = [];
        for (var round = 0; round < Rounds; round++)
        {
            var before = await BucketsAsync(http, stop);
            alone.Add(Percentile(await ReadAsync(http, ["whole"], Keys, stop), 0.99) / 1_000);
            inside.Add(Percentile(before, await BucketsAsync(http, stop), 0.99) * 1e6);
        }

        // Split the same features across ten views to measure the cost of each additional view.
        await PartAsync(client, stop);
        string[] parts = [.. Enumerable.Range(0, Parts).Select(part => $"part{part}")];
        await ReadAsync(http, parts, Keys, stop);
        List<double> more = [];
        for (var round = 0; round < Rounds; round++)
        {
            var one = Percentile(await ReadAsync(http, ["whole"], Keys, stop), 0.5);
            var ten = Percentile(await ReadAsync(http, parts, Keys, stop), 0.5);
            more.Add(((ten / one) - 1) / (Parts - 1) * 100);
        }
        return
        [
            BenchRow.Below(
                $"{Features} features of one of {Keys:N0} keys over HTTP, p99",
                "ms",
                alone,
                1.3
            ),
            BenchRow.Below("the same inside the silo, p99", "µs", inside, 50),
            BenchRow.Below($"each view more, where they come from {Parts}, median", "%", more, 5),
            BenchRow.Below(
                "the silo's own memory, files left out",
                "MiB",
                [MemoryOf(silo.ProcessId)],
                2_048
            ),
        ];
    }

    /// <summary>Compares read latency with and without many unrelated views.</summary>
    public async Task<BenchRow> CompareAsync(
        BenchSilo alone,
        BenchSilo crowded,
        CancellationToken stop
    )
    {
        var (fewKeys, others) = (options.Scaled(10_000), options.Scaled(10));
        using var http = new HttpClient { BaseAddress = alone.Url };
        using var httpCrowded = new HttpClient { BaseAddress = crowded.Url };
        using (var client = FeaturesBench.Connect(alone))
            await PublishAsync(alone, client, fewKeys, stop);
        using (var client = FeaturesBench.Connect(crowded))
        {
            await PublishAsync(crowded, client, fewKeys, stop);
            for (var other = 0; other < others; other++)
                await PartAsync(client, stop, $"other{other}-");
        }
        List<double> ours = [];
        List<double> peer = [];
        for (var round = 0; round < 2 * Rounds; round++)
        {
            var one = Percentile(await ReadAsync(http, ["whole"], fewKeys, stop), 0.5);
            var many = Percentile(await ReadAsync(httpCrowded, ["whole"], fewKeys, stop), 0.5);
            // The first rounds warm both up.
            if (round < Rounds)
                continue;
            peer.Add(one);
            ours.Add(many);
        }
        return BenchRow.Against(
            $"a read beside {others * Parts} other views, and beside none, median",
            "µs",
            ours,
            peer,
            largerIsBetter: false,
            limit: 1.05
        );
    }

    private static async Task PublishAsync(
        BenchSilo silo,
        OrleansMlClient client,
        int keys,
        CancellationToken stop
    )
    {
        var file = Path.Combine(silo.Folder, "wide.parquet");
        Write(file, keys);
        await client.Datasets.ImportAsync(
            "wide",
            [file],
            new DatasetImportOptions
            {
                Splits = new SplitPolicy { Validation = 0, Test = 0 },
            },
            cancellationToken: stop
        );
        File.Delete(file);
        await client.Features.SaveAsync(
            "whole",
            "{ dataset: wide, keys: [entity], time: at }",
            stop
        );
        await FeaturesBench.DoAsync(client, "features", "views: []", stop);
    }

    /// <summary>Splits the table's features across ten views.</summary>
    private async Task PartAsync(OrleansMlClient client, CancellationToken stop, string prefix = "")
    {
        for (var part = 0; part < Parts; part++)
            await client.Features.SaveAsync(
                $"{prefix}part{part}",
                $"{{ dataset: wide, keys: [entity], time: at, features: [{string.Join(", ", Enumerable.Range(0, Features).Where(i => i % Parts == part).Select(i => $"f{i}"))}] }}",
                stop
            );
        await FeaturesBench.DoAsync(client, "features", "views: []", stop);
    }

    /// <summary>Returns the latency of each sequential read, in microseconds.</summary>
    private async Task<double[]> ReadAsync(
        HttpClient http,
        string[] features,
        int keys,
        CancellationToken stop
    )
    {
        var random = new Random(keys);
        var names = string.Join(",", features.Select(feature => $"\"{feature}\""));
        var times = new double[Reads];
        for (var i = 0; i < Reads; i++)
        {
            using var body = new StringContent(
                $"{{\"features\":[{names}],\"rows\":[{{\"entity\":{random.Next(keys)}}}]}}",
                System.Text.Encoding.UTF8,
                "application/json"
            );
            var began = Stopwatch.GetTimestamp();
            using var answer = await http.PostAsync("api/v1/features/read", body, stop);
            var read = await answer.Content.ReadAsByteArrayAsync(stop);
            times[i] = Stopwatch.GetElapsedTime(began).TotalMicroseconds;
            if (!answer.IsSuccessStatusCode || read.Length < Features * 4)
                throw new InvalidOperationException(System.Text.Encoding.UTF8.GetString(read));
        }
        return times;
    }

    private static double Percentile(double[] values, double share)
    {
        Array.Sort(values);
        return values[(int)(values.Length * share)];
    }

    /// <summary>Reads the silo's cumulative latency histogram, with bounds in seconds.</summary>
    private static async Task<List<(double Limit, double Count)>> BucketsAsync(
        HttpClient http,
        CancellationToken stop
    ) =>
        [
            .. (await http.GetStringAsync("metrics", stop))
                .Split('\n')
                .Where(line =>
                    line.StartsWith(
                        "oml_features_read_duration_seconds_bucket",
                        StringComparison.Ordinal
                    )
                )
                .Select(line =>
                    (
                        Number(line.Split("le=\"")[1].Split('"')[0]),
                        Number(line.Split("} ")[1].Split(' ')[0])
                    )
                ),
        ];

    private static double Percentile(
        List<(double Limit, double Count)> before,
        List<(double Limit, double Count)> after,
        double share
    )
    {
        var counts = after
            .Select(bucket =>
                (bucket.Limit, bucket.Count - before.Find(b => b.Limit == bucket.Limit).Count)
            )
            .ToList();
        return counts.First(bucket => bucket.Item2 >= counts[^1].Item2 * share).Limit;
    }

    private static double Number(string text) =>
        text == "+Inf" ? double.PositiveInfinity : double.Parse(text, CultureInfo.InvariantCulture);

    private static double MemoryOf(int process) =>
        double.Parse(
            File.ReadLines($"/proc/{process}/status")
                .First(line => line.StartsWith("RssAnon", StringComparison.Ordinal))
                .Split(':')[1]
                .Replace("kB", "", StringComparison.Ordinal),
            CultureInfo.InvariantCulture
        ) / 1024;

    private static void Write(string path, int keys)
    {
        const int MaxGroup = 10_000;
        Column[] columns =
        [
            new Column<long>("entity"),
            new Column<DateTime>("at"),
            .. Enumerable.Range(0, Features).Select(i => new Column<float>($"f{i}")),
        ];
        var random = new Random(1);
        using var file = new ParquetFileWriter(path, columns);
        for (var from = 0; from < keys; from += MaxGroup)
        {
            var rows = Math.Min(MaxGroup, keys - from);
            using var group = file.AppendRowGroup();
            using (var entities = group.NextColumn().LogicalWriter<long>())
                entities.WriteBatch([.. Enumerable.Range(from, rows).Select(key => (long)key)]);
            using (var times = group.NextColumn().LogicalWriter<DateTime>())
                times.WriteBatch([.. Enumerable.Repeat(new DateTime(2025, 1, 1), rows)]);
            var values = new float[rows];
            for (var feature = 0; feature < Features; feature++)
            {
                for (var i = 0; i < rows; i++)
                    values[i] = random.Next(1_000) / 8f;
                using var written = group.NextColumn().LogicalWriter<float>();
                written.WriteBatch(values);
            }
        }
        file.Close();
    }
}
