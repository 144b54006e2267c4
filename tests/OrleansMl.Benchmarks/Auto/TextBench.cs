using System.Globalization;
using OrleansMl.Benchmarks.Operations;
using OrleansMl.Benchmarks.Training;
using OrleansMl.Client;

namespace OrleansMl.Benchmarks.Auto;

/// <summary>
/// Compares the template's model and <c>oml auto</c> with scikit-learn's tuned linear models on text. <c>--data</c> holds
/// <c>tables.tsv</c>, the tables' training and test files, and optionally the encoder <c>minilm</c>. <c>--more</c> sets the budget in
/// seconds, and <c>--only</c> lists tables by comma.
/// </summary>
internal static class TextBench
{
    private const double MaxMeanDeficit = 0.01;
    private const double MaxDeficit = 0.04;

    public static async Task<BenchReport> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        var list = Path.Combine(options.Data, "tables.tsv");
        if (!File.Exists(list))
            return BenchReport.Skipped("text", "name a folder with tables.tsv with --data");
        if (
            await PythonPeer.FindProblemAsync(
                options,
                ["sklearn", "pandas", "onnxruntime", "tokenizers"],
                cancellationToken
            ) is
            { } problem
        )
            return BenchReport.Skipped("text", problem);

        var tables = TablesBench
            .Columns(await File.ReadAllLinesAsync(list, cancellationToken), '\t')
            .FindAll(table => options.Only?.Split(',').Contains(table["name"]) ?? true)
            .ConvertAll(table => new AutoTable(
                table["name"],
                Path.GetFullPath(Path.Combine(options.Data, table["name"])),
                table["target"],
                table["kind"]
            ));
        string[] encoder = [.. Directory.GetDirectories(Path.GetFullPath(options.Data), "minilm")];
        Dictionary<AutoTable, Dictionary<string, double>> peers = [];
        foreach (var table in tables)
        {
            var scores = await PythonPeer.RunAsync(
                options,
                "text_sklearn.py",
                [table.Stem, table.Target, table.Kind, .. encoder],
                cancellationToken
            );
            peers[table] = scores
                .EnumerateObject()
                .ToDictionary(score => score.Name, score => score.Value.GetDouble());
        }

        await using var silo = await BenchSilo.StartAsync(BenchSilo.AllRoles, cancellationToken);
        var rows = await CompareAsync(
            "template",
            tables,
            table => TrainTemplateAsync(silo, table, "plain", cancellationToken),
            table => peers[table]["tfidf"]
        );
        if (encoder is [var folder])
            await silo.OmlAsync(["model", "import", "minilm", folder], cancellationToken);

        // The searches come first, so that they pay for the embeddings.
        var budget =
            options.More.Length == 0 ? 120 : int.Parse(options.More, CultureInfo.InvariantCulture);
        rows.AddRange(
            await CompareAsync($"auto, {budget} s", tables, SearchAsync, table =>
                peers[table].Values.Max()
            )
        );
        if (encoder.Length > 0)
            rows.AddRange(
                await CompareAsync(
                    "template with the encoder",
                    tables,
                    table => TrainTemplateAsync(silo, table, "encoded", cancellationToken),
                    table => peers[table]["tfidf"]
                )
            );
        return new BenchReport(BenchReport.DescribeMachine(), rows);

        async Task<double> SearchAsync(AutoTable table)
        {
            var result = await OmlAuto.RunAsync(
                silo,
                table,
                budget,
                warmUpCalls: 0,
                cancellationToken
            );
            await Console.Error.WriteLineAsync(
                FormattableString.Invariant(
                    $"{result.Trials} trials in {result.Seconds:0} s: {result.Members}"
                ),
                CancellationToken.None
            );
            return result.Score;
        }
    }

    private static async Task<List<BenchRow>> CompareAsync(
        string method,
        List<AutoTable> tables,
        Func<AutoTable, Task<double>> measure,
        Func<AutoTable, double> peerOf
    )
    {
        List<BenchRow> rows = [];
        foreach (var table in tables)
        {
            var (ours, peer) = (await measure(table), peerOf(table));
            await Console.Error.WriteLineAsync(
                FormattableString.Invariant(
                    $"{method}: {table.Name}: {ours:0.0000}; peer {peer:0.0000}"
                )
            );
            rows.Add(
                new BenchRow(
                    $"{method}: {table.Name}",
                    "accuracy or R²",
                    ours,
                    peer,
                    null,
                    $"≥ peer − {MaxDeficit}",
                    ours >= peer - MaxDeficit
                )
            );
        }

        var deficit = rows.Average(row => row.Peer!.Value - row.Ours!.Value);
        return [.. rows, BenchRow.AtMost($"{method}: mean deficit", "", deficit, MaxMeanDeficit)];
    }

    /// <summary>Trains the unchanged template of a new dataset, and scores the served model on test rows that the cluster has never seen.</summary>
    private static async Task<double> TrainTemplateAsync(
        BenchSilo silo,
        AutoTable table,
        string prefix,
        CancellationToken cancellationToken
    )
    {
        var (name, path) = ($"{prefix}-{table.Name}", Path.Combine(silo.Folder, "template.yaml"));
        // Like the peer, the model gets all rows of the training file.
        await silo.OmlAsync(
            ["dataset", "import", name, $"{table.Stem}.train.csv", "--test", "0"],
            cancellationToken
        );
        var template = await silo.OmlAsync(
            ["train", "--template", name, "--target", table.Target],
            cancellationToken
        );
        await File.WriteAllTextAsync(path, template, cancellationToken);
        await silo.OmlAsync(["train", path, "--follow"], cancellationToken);

        using var client = new OrleansMlClient(
            new OrleansMlClientOptions { Endpoints = [silo.Url] }
        );
        return (
            await OmlAuto.TestAsync(
                client.Model($"{name}-{table.Target}"),
                table,
                cancellationToken
            )
        ).Score;
    }
}
