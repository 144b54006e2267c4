using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Tasks;

namespace OrleansMl.Core.Training.WarmStart;

/// <summary>Builds a model's history from its versions.</summary>
public static class ModelHistories
{
    private static readonly string[] EvaluationSplits = ["test", "validation", "cross_validation"];

    private static readonly string[] Scores =
    [
        MetricNames.Accuracy,
        MetricNames.R2,
        MetricNames.Matched,
        .. TaskRegistry.Headlines,
    ];

    /// <param name="versions">Newest first.</param>
    public static ModelHistory Of(string model, IReadOnlyList<ModelVersionSnapshot> versions)
    {
        ArgumentNullException.ThrowIfNull(versions);
        var metric = versions
            .Select(FindEvaluation)
            .OfType<Evaluation>()
            .SelectMany(evaluation => evaluation.Metrics.Keys)
            .FirstOrDefault(IsScore)
            ?? (
                versions is [var latest, ..]
                && TaskRegistry.Of(latest.Signature) is { IsNamed: true } task
                    ? task.Score
                    : null
            )
            ?? MetricNames.Accuracy;
        var forgetting =
            metric[..^Scores.FirstOrDefault(score => IsScoreOf(metric, score), metric).Length]
            + MetricNames.Forgetting;
        if (versions.Select(FindEvaluation).FirstOrDefault() is { } newest)
            metric = FindRankingSubstitute(metric, newest) ?? metric;
        return new ModelHistory
        {
            Model = model,
            Metric = metric,
            Versions =
            [
                .. versions.Select(version =>
                {
                    var judged = FindEvaluation(version);
                    var isOnline = TrainedVersion.Of(version).IsOnline;
                    return new ModelHistoryVersion
                    {
                        Version = version.Id.Version,
                        Parent = version.Lineage.Parent,
                        Dataset = SourceOf(version),
                        CreatedAt = version.CreatedAt,
                        Score = Find(judged?.Metrics, metric),
                        Forgetting = Find(judged?.Metrics, forgetting),
                        Parts = judged is null || isOnline ? [] : PartsOf(version, judged),
                        IsScoredOnEvents = isOnline,
                    };
                }),
            ],
        };
    }

    /// <summary>Returns a fine-tuned version's scores on the base version's rows and on the new rows.</summary>
    public static IEnumerable<(bool IsNew, EvaluationPart Part)> OldAndNew(Evaluation evaluation)
    {
        ArgumentNullException.ThrowIfNull(evaluation);
        if (evaluation.Since is not { } since)
            yield break;
        // Use the largest slice on each side.
        if (
            evaluation.Parts.Where(part => part.Until <= since).MaxBy(part => part.Examples) is
            { } old
        )
            yield return (false, old);
        if (
            evaluation.Parts.Where(part => part.From > since).MaxBy(part => part.Examples) is
            { } fresh
        )
            yield return (true, fresh);
    }

    public static double? Find(IReadOnlyDictionary<string, double>? metrics, string metric) =>
        metrics is not null && metrics.TryGetValue(metric, out var value) ? value : null;

    /// <summary>Returns an evaluation's slices. Rows from a single dataset version form one slice.</summary>
    private static IReadOnlyList<EvaluationPart> PartsOf(
        ModelVersionSnapshot version,
        Evaluation judged
    ) =>
        judged.Parts.Count > 0 || SourceOf(version) is not { Version: var only }
            ? judged.Parts
            :
            [
                new EvaluationPart
                {
                    From = only,
                    Until = only,
                    Examples = judged.Examples,
                    Metrics = judged.Metrics,
                },
            ];

    // Parts are numbered by the versions of the source, not by those of the rows joined with features.
    internal static DatasetVersionId? SourceOf(ModelVersionSnapshot version) =>
        version.Lineage.Data?.Source ?? version.Lineage.Dataset;

    private static Evaluation? FindEvaluation(ModelVersionSnapshot version) =>
        EvaluationSplits
            .Select(split => version.Evaluations.FirstOrDefault(e => e.Split == split))
            .FirstOrDefault(evaluation => evaluation is not null);

    /// <summary>Returns the name of ROC AUC when the metric is the accuracy of imbalanced classes; otherwise null.</summary>
    private static string? FindRankingSubstitute(string metric, Evaluation evaluation) =>
        evaluation
            .Outputs.Where(output => ClassImbalance.IsMarked(output.Value.TrainingCounts))
            .Select(output => MetricNames.Prefix(output.Key, evaluation.Outputs.Count))
            .Where(prefix => metric == prefix + MetricNames.Accuracy)
            .Select(prefix => prefix + MetricNames.RocAuc)
            .FirstOrDefault(evaluation.Metrics.ContainsKey);

    private static bool IsScore(string metric) => Scores.Any(score => IsScoreOf(metric, score));

    private static bool IsScoreOf(string metric, string score) =>
        metric == score || metric.EndsWith($"_{score}", StringComparison.Ordinal);
}
