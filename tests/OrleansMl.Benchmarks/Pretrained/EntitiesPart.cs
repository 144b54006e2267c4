using System.Text.Json;
using OrleansMl.Benchmarks.Operations;

namespace OrleansMl.Benchmarks.Pretrained;

/// <summary>Fine-tunes MiniLM on the named entities of WNUT 17, beside a transformers loop with the same settings.</summary>
internal static class EntitiesPart
{
    private const string Script = "entities_torch.py";

    public static async Task<IReadOnlyList<BenchRow>> RunAsync(
        BenchOptions options,
        string folder,
        CancellationToken cancellationToken
    )
    {
        string[] files =
        [
            Path.Combine(options.Data, "wnut17train.conll"),
            Path.Combine(options.Data, "emerging.test.annotated"),
        ];
        if (!Directory.Exists(Path.Combine(options.Data, "minilm")) || !files.All(File.Exists))
            return
            [
                BenchRow.Skipped(
                    "WNUT 17",
                    "name a folder with minilm/, wnut17train.conll and emerging.test.annotated with --data"
                ),
            ];

        var epochs = options.Scaled(3, min: 1);
        await using var silo = await BenchSilo.StartInAsync(
            keptFolder: null,
            BenchSilo.AllRoles,
            [],
            cancellationToken
        );
        // The split is read from a word of the file's name.
        var train = Path.Combine(folder, "train.conll");
        File.Copy(files[0], train);
        await silo.OmlAsync(
            ["dataset", "import", "wnut", train, files[1], "--split-by", "file-name"],
            cancellationToken
        );
        List<(double F1, double Seqeval, double Theirs)> runs = [];
        foreach (var seed in Enumerable.Range(0, options.Scaled(3, min: 1)))
        {
            string[] settings = [options.Data, $"{epochs}", $"{seed}"];
            var ours = await PythonPeer.RunAsync(
                options,
                Script,
                ["cluster", .. settings, silo.Url.GetLeftPart(UriPartial.Authority)],
                cancellationToken
            );
            var theirs = await PythonPeer.RunAsync(
                options,
                Script,
                ["loop", .. settings],
                cancellationToken
            );
            runs.Add((Read(ours, "f1"), Read(ours, "seqeval"), Read(theirs, "f1")));
        }

        return
        [
            BenchRow.Measured(
                $"WNUT 17: entity F1 after {epochs} epoch(s), mean of {runs.Count} seed(s)",
                "",
                runs.Average(run => run.F1)
            ),
            BenchRow.AtMost(
                "WNUT 17: F1 below transformers",
                "",
                runs.Average(run => run.Theirs - run.F1),
                0.02
            ),
            BenchRow.AtMost(
                "WNUT 17: difference from seqeval on served spans",
                "",
                runs.Max(run => Math.Abs(run.Seqeval - run.F1)),
                0.001
            ),
        ];

        static double Read(JsonElement result, string key) => result.GetProperty(key).GetDouble();
    }
}
