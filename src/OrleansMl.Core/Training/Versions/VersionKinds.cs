using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Training.Versions;

/// <summary>Reads from a version's lineage how it must be judged.</summary>
internal static class VersionKinds
{
    /// <summary>Checks whether an online run or a federated job trained a version, on rows that no dataset has.</summary>
    public static bool LearnedOutsideDataset(ModelVersionSnapshot version) =>
        version.Lineage is { Parent: not null, Run: null, Source: not null, Bundle: null }
        || TrainedVersion.Of(version).IsOnline;

    /// <summary>Checks whether two versions' scores measure the same thing. A quantile's do not measure what a mean's do.</summary>
    public static bool HaveSameTargets(ModelVersionSnapshot one, ModelVersionSnapshot other) =>
        TargetsOf(one).SequenceEqual(TargetsOf(other));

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
