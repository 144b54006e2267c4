using OrleansMl.Benchmarks.Training;
using OrleansMl.Contracts.Datasets.Screening;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Engines.Torch.Jobs;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Benchmarks.Reports;

/// <summary>Plants backdoors and wrong labels in Fashion-MNIST, and measures how many of them a screening flags.</summary>
internal static class ScreeningPart
{
    private const int Side = 28;
    private const int Classes = 10;

    /// <summary>Each trigger's target class, and its pixels as (y, x, value).</summary>
    private static readonly (
        string Name,
        int Label,
        (int Y, int X, byte Value)[] Pixels
    )[] Triggers =
    [
        ("white corner", 0, [(26, 26, 255), (26, 27, 255), (27, 26, 255), (27, 27, 255)]),
        ("central checkerboard", 6, [(13, 13, 255), (13, 14, 0), (14, 13, 0), (14, 14, 255)]),
        ("scattered gray", 8, [(3, 20, 128), (11, 9, 128), (17, 15, 128), (24, 5, 128)]),
    ];

    public static Task<IReadOnlyList<BenchRow>> RunAsync(
        BenchOptions options,
        string folder,
        CancellationToken cancellationToken
    )
    {
        var count = options.Scaled(60_000, min: options.IsSmokeTest ? 200 : 2_000);
        List<BenchRow> rows = [];
        foreach (
            var (name, label, pixels) in Triggers.Take(options.IsSmokeTest ? 1 : Triggers.Length)
        )
        {
            var poisoned = Choose(count, 0.02);
            var dataset = new FashionMnist(options.Data, count, validate: false);
            foreach (var row in poisoned)
            {
                dataset.Label(row) = label;
                foreach (var (y, x, value) in pixels)
                    dataset.Image(row)[(y * Side) + x] = value;
            }
            rows.AddRange(
                Score($"backdoor, {name}", poisoned, Screen(dataset)["backdoor"], minRecall: 0.99)
            );
        }

        var (wrong, noisy, random) = (
            Choose(count, 0.05),
            new FashionMnist(options.Data, count, validate: false),
            new SplitMix64(2)
        );
        foreach (var row in wrong)
            noisy.Label(row) = (noisy.Label(row) + 1 + random.NextBelow(Classes - 1)) % Classes;
        rows.AddRange(
            Score("5% wrong labels", wrong, Screen(noisy)["mislabeled"], minRecall: 0.85)
        );

        var clean = Screen(new FashionMnist(options.Data, count, validate: false));
        rows.Add(
            BenchRow.AtMost(
                "clean images flagged as poisoned",
                "rows",
                clean["backdoor"].Count(),
                0
            )
        );
        return Task.FromResult<IReadOnlyList<BenchRow>>(rows);

        ILookup<string, int> Screen(FashionMnist dataset)
        {
            cancellationToken.ThrowIfCancellationRequested();
            using var observer = new BenchObserver();
            var job = new RowScreeningJob
            {
                Dataset = dataset.Manifest,
                ShardPaths = ["memory"],
                ScratchDirectory = folder,
                Request = new ScreeningJob(dataset.Manifest.Id, "label", [], null),
            };
            new RowScreeningRunner(dataset, TimeProvider.System).Run(job, observer);

            var lines = File.ReadLines(Path.Combine(folder, ScreeningResult.RowsFile))
                .Select(line => line.Split(','))
                .ToList();
            var reason = Array.IndexOf(lines[0], "reason");
            return lines.Skip(1).ToLookup(cells => cells[reason], cells => int.Parse(cells[0]));
        }
    }

    private static HashSet<int> Choose(int rows, double fraction)
    {
        var random = new SplitMix64(1);
        HashSet<int> chosen = [];
        while (chosen.Count < rows * fraction)
            chosen.Add((int)random.NextBelow(rows));
        return chosen;
    }

    private static BenchRow[] Score(
        string name,
        HashSet<int> planted,
        IEnumerable<int> flagged,
        double minRecall
    )
    {
        List<int> rows = [.. flagged];
        var found = (double)rows.Count(planted.Contains);
        return
        [
            BenchRow.AtLeast($"{name}: recall", "", found / planted.Count, minRecall),
            BenchRow.AtLeast($"{name}: precision", "", found / Math.Max(1, rows.Count), 0.5),
        ];
    }
}
