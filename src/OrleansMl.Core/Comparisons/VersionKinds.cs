using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Comparisons;

/// <summary>Reads from a version's lineage how it must be judged.</summary>
internal static class VersionKinds
{
    /// <summary>Checks whether a version was trained with <c>rows: new</c>, and has a judged fit.</summary>
    public static bool IsUpdate(ModelVersionSnapshot version) =>
        version is { Judged: not null, Lineage.Config: { } yaml }
        && TrainingConfigParser.TryParse(yaml, out var config, out _)
        && config.Rows is TrainingRowScope.New;

    /// <summary>Checks whether an online run or a federated job trained a version, on rows that no dataset has.</summary>
    public static bool LearnedOutsideDataset(ModelVersionSnapshot version) =>
        version.Lineage is { Parent: not null, Run: null, Source: not null, Bundle: null }
        || ModelHistories.IsOnline(version.Lineage);

    /// <summary>Checks whether two versions' scores measure the same thing. A quantile's do not measure what a mean's do.</summary>
    public static bool HaveSameTargets(ModelVersionSnapshot one, ModelVersionSnapshot other) =>
        TargetsOf(one).SequenceEqual(TargetsOf(other));

    /// <summary>Returns the columns that weighted a version's training rows.</summary>
    public static IReadOnlyList<string> SampleWeightsOf(ModelVersionSnapshot version) =>
        version.Lineage.Config is { } yaml
        && TrainingConfigParser.TryParse(yaml, out var config, out _)
            ? [.. config.Outputs.Select(output => output.SampleWeight).OfType<string>()]
            : [];

    /// <summary>Returns the metric that decides for a version's first output.</summary>
    public static MetricInfo DecidingMetricOf(ModelVersionSnapshot version) =>
        TargetsOf(version).FirstOrDefault().Quantile is null
            ? TaskEvaluator.Of(version.Signature).Primary
            : CommonMetrics.Pinball;

    private static IEnumerable<(string Name, float? Quantile)> TargetsOf(
        ModelVersionSnapshot version
    ) =>
        version.Signature.Outputs.Select(output =>
            (output.Name, TrainedOutputs.Find(version, output.Name)?.Quantile)
        );
}
