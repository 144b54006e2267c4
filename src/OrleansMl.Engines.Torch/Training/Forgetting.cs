using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Training;

/// <summary>Measures how much a fine-tuned model forgot relative to its base version.</summary>
internal static class Forgetting
{
    /// <summary>Returns each output's score drop on the old rows; empty if there are none.</summary>
    public static Dictionary<string, double> Of(
        ModelPlan plan,
        IReadOnlyList<RowPart> parts,
        int? since,
        PerVersionScores before,
        PerVersionScores after
    )
    {
        var lost = new Dictionary<string, double>();
        if (since is null || parts.LastOrDefault(part => part.Version <= since) is not { } last)
            return lost;
        var (then, now) =
            last == parts[^1]
                ? (before.All.Compute(), after.All.Compute())
                : (
                    before.Find(parts[0].Version, last.Version)!,
                    after.Find(parts[0].Version, last.Version)!
                );
        foreach (var head in plan.Heads)
        {
            var prefix = MetricNames.Prefix(head.Name, plan.Heads.Count);
            var score = prefix + MetricNames.ScoreOf(head.Type);
            if (then.TryGetValue(score, out var had) && now.TryGetValue(score, out var has))
                lost[prefix + MetricNames.Forgetting] = MetricNames.HigherIsBetter(score)
                    ? had - has
                    : has - had;
        }
        return lost;
    }

    /// <summary>Returns the recall of each class.</summary>
    public static Dictionary<string, double> RecallOf(Evaluation evaluation) =>
        evaluation
            .Labels.Select(
                (label, i) =>
                    (
                        label,
                        Rows: evaluation.ConfusionMatrix[i].Sum(),
                        Right: evaluation.ConfusionMatrix[i][i]
                    )
            )
            .Where(row => row.Rows > 0)
            .ToDictionary(row => row.label, row => (double)row.Right / row.Rows);
}
