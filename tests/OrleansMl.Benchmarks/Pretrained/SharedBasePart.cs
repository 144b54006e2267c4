using System.Text;
using OrleansMl.Benchmarks.Operations;

namespace OrleansMl.Benchmarks.Pretrained;

/// <summary>Compares the storage and memory of twenty versions on one frozen encoder with those of one version.</summary>
internal static class SharedBasePart
{
    private const int Versions = 20;
    private const double Megabyte = 1e6;

    public static async Task<IReadOnlyList<BenchRow>> RunAsync(
        BenchOptions options,
        string folder,
        CancellationToken cancellationToken
    )
    {
        var encoder = Path.Combine(options.Data, "minilm");
        if (!Directory.Exists(encoder))
            return [BenchRow.Skipped("shared base", "name a folder with minilm/ with --data")];

        var kept = Path.Combine(folder, "shared-base");
        var stored = await TrainAsync(kept, encoder, cancellationToken);

        // A new process has none of the memory that importing and training left behind.
        await using var silo = await BenchSilo.RestartAsync(kept, cancellationToken);
        var idle = silo.ResidentBytes;
        List<double> resident = [];
        for (var version = 1; version <= Versions; version++)
        {
            await PredictAsync(silo, version, cancellationToken);
            resident.Add(silo.ResidentBytes);
        }

        return
        [
            BenchRow.Measured("storage with one version", "MB", stored.One / Megabyte),
            BenchRow.AtMost("storage with 20 versions", "of one", stored.All / stored.One, 1.2),
            BenchRow.Measured("silo memory after its start", "MB", idle / Megabyte),
            BenchRow.Measured("silo memory with one version", "MB", resident[0] / Megabyte),
            BenchRow.AtMost(
                "silo memory with 20 versions",
                "of one",
                resident[^1] / resident[0],
                1.5
            ),
            BenchRow.Measured(
                "memory of each further version",
                "MB",
                (resident[^1] - resident[0]) / (Versions - 1) / Megabyte
            ),
        ];
    }

    private static async Task<(double One, double All)> TrainAsync(
        string folder,
        string encoder,
        CancellationToken cancellationToken
    )
    {
        await using var silo = await BenchSilo.StartInAsync(
            folder,
            BenchSilo.AllRoles,
            [],
            cancellationToken
        );
        var (rows, config) = (Path.Combine(folder, "rows.csv"), Path.Combine(folder, "run.yaml"));
        string[] topics = ["card", "transfer", "refund"];
        await File.WriteAllLinesAsync(
            rows,
            Enumerable
                .Range(0, 60)
                .Select(row => $"where is my {topics[row % 3]} number {row},{topics[row % 3]}")
                .Prepend("text,topic"),
            cancellationToken
        );
        await silo.OmlAsync(["dataset", "import", "examples", rows], cancellationToken);
        await silo.OmlAsync(["model", "import", "encoder", encoder], cancellationToken);

        long one = 0;
        for (var seed = 1; seed <= Versions; seed++)
        {
            await File.WriteAllTextAsync(
                config,
                $$"""
                model: classifier
                dataset: examples
                input_features: [{ name: text, type: text, encoder: { type: pretrained, model: encoder } }]
                output_features: [{ name: topic, type: category }]
                trainer: { epochs: 2, seed: {{seed}} }
                """,
                cancellationToken
            );
            await silo.OmlAsync(["train", config, "--follow"], cancellationToken);
            if (seed == 1)
                one = await MeasureStoreAsync(silo, cancellationToken);
        }

        return (one, await MeasureStoreAsync(silo, cancellationToken));
    }

    /// <summary>Returns the size of all files in the artifact store, after a garbage collection.</summary>
    private static async Task<long> MeasureStoreAsync(
        BenchSilo silo,
        CancellationToken cancellationToken
    )
    {
        await silo.OmlAsync(["storage", "gc"], cancellationToken);
        return new DirectoryInfo(silo.Folder)
            .EnumerateDirectories("objects", SearchOption.AllDirectories)
            .Single()
            .EnumerateFiles("*", SearchOption.AllDirectories)
            .Sum(file => file.Length);
    }

    private static async Task PredictAsync(
        BenchSilo silo,
        int version,
        CancellationToken cancellationToken
    )
    {
        using var http = new HttpClient();
        using var body = new StringContent(
            """{"instances": [{"text": "I lost my card"}]}""",
            Encoding.UTF8,
            "application/json"
        );
        using var response = await http.PostAsync(
            new Uri(silo.Url, $"/api/v1/models/classifier/versions/{version}/predict"),
            body,
            cancellationToken
        );
        response.EnsureSuccessStatusCode();
    }
}
