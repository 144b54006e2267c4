using OrleansMl.Labeling.Models;

namespace OrleansMl.Benchmarks.Labels;

/// <summary>Compares the automatically chosen label model with a plain majority vote and Snorkel's label model.</summary>
internal static class AccuracyPart
{
    private const int KnownLabels = 200;
    private const int SyntheticRows = 10_000;
    private const int Draws = 5;
    private const double Tolerance = 0.5;

    private static readonly (string Name, double Goal)[] PublicSets =
    [
        ("youtube", 91),
        ("sms", 91.5),
        ("trec", 59.5),
        ("semeval", 85),
    ];

    public static async Task<IReadOnlyList<BenchRow>> RunAsync(
        BenchOptions options,
        string folder,
        CancellationToken cancellationToken
    )
    {
        List<BenchRow> rows = [];
        List<VoteSet> sets = [];
        foreach (var (name, goal) in PublicSets)
        {
            var path = Path.Combine(options.Data, $"{name}.votes.csv");
            if (!File.Exists(path))
            {
                rows.Add(
                    BenchRow.Skipped(name, $"there is no {path}; name its folder with --data")
                );
                continue;
            }

            sets.Add(VoteSet.Read(name, path));
            rows.AddRange(WithLabels(sets[^1], goal, cancellationToken));
        }

        var drawn = options.Scaled(SyntheticRows, min: 500);
        foreach (var positives in new[] { 0.02, 0.1 })
            sets.AddRange([
                VoteSet.Draw(drawn, positives, oneClassEach: false),
                VoteSet.Draw(drawn, positives, oneClassEach: true),
            ]);
        var problem = await PythonPeer.FindProblemAsync(options, ["snorkel"], cancellationToken);
        foreach (var set in sets)
            rows.Add(
                problem is null
                    ? await WithoutLabelsAsync(set, options, folder, cancellationToken)
                    : WithoutPeer(set, problem, cancellationToken)
            );
        return rows;
    }

    private static IEnumerable<BenchRow> WithLabels(
        VoteSet set,
        double goal,
        CancellationToken cancellationToken
    )
    {
        List<(double Ours, double Majority, LabelModelKind Kind)> draws = [];
        for (var seed = 1; seed <= Draws; seed++)
        {
            int[] order = [.. Enumerable.Range(0, set.Truth.Length)];
            new Random(seed).Shuffle(order);
            var result = Fit(set, order[..KnownLabels], cancellationToken);
            var hidden = order[KnownLabels..];
            draws.Add(
                (
                    set.Accuracy(result.Probabilities, hidden),
                    set.Accuracy(set.CountVotes(), hidden),
                    result.Chosen
                )
            );
        }

        yield return BenchRow.AtLeast(
            $"{set.Name}, {KnownLabels} labels",
            "%",
            draws.Average(draw => draw.Ours),
            goal
        ) with
        {
            Note = string.Join(
                ", ",
                draws.Select(draw => LabelModelSelection.NameOf(draw.Kind)).Distinct()
            ),
        };
        yield return BenchRow.AtLeast(
            $"{set.Name}, worst draw above majority vote",
            "points",
            draws.Min(draw => draw.Ours - draw.Majority),
            -Tolerance
        );
    }

    private static async Task<BenchRow> WithoutLabelsAsync(
        VoteSet set,
        BenchOptions options,
        string folder,
        CancellationToken cancellationToken
    )
    {
        var path = Path.Combine(folder, "votes.csv");
        set.Write(path);
        var peer = await PythonPeer.RunAsync(
            options,
            "snorkel_accuracy.py",
            [path],
            cancellationToken
        );
        var all = Enumerable.Range(0, set.Truth.Length).ToList();
        var (majority, snorkel) = (
            set.Accuracy(set.CountVotes(), all),
            peer.GetProperty("accuracy").GetDouble()
        );

        var result = Fit(set, [], cancellationToken);
        var goal = Math.Round(Math.Max(majority, snorkel) - Tolerance, 2);
        return BenchRow.AtLeast(
            $"{set.Name}, no labels",
            "%",
            set.Accuracy(result.Probabilities, all),
            goal
        ) with
        {
            Note = FormattableString.Invariant(
                $"{LabelModelSelection.NameOf(result.Chosen)}; plain majority vote {majority:0.0}, Snorkel {snorkel:0.0}"
            ),
        };
    }

    private static BenchRow WithoutPeer(
        VoteSet set,
        string problem,
        CancellationToken cancellationToken
    )
    {
        var accuracy = set.Accuracy(
            Fit(set, [], cancellationToken).Probabilities,
            Enumerable.Range(0, set.Truth.Length)
        );
        return BenchRow.Against(
            $"{set.Name}, no labels",
            "%",
            [accuracy],
            [],
            largerIsBetter: true,
            problem
        );
    }

    private static LabelModelResult Fit(
        VoteSet set,
        int[] labeled,
        CancellationToken cancellationToken
    )
    {
        var known = Array.ConvertAll(set.Truth, _ => VoteMatrix.Abstain);
        foreach (var row in labeled)
            known[row] = set.Truth[row];
        return LabelModelSelection.Fit(
            set.Matrix,
            known,
            new LabelModelOptions(),
            cancellationToken
        );
    }
}
