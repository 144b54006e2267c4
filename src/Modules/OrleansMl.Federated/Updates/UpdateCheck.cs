using System.Globalization;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Averaging;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Configuration;
using OrleansMl.Federated.Core.Rounds.Clusters;
using OrleansMl.Federated.Core.Rounds.FixedPoint;
using OrleansMl.Federated.Core.Rounds.Screening;
using OrleansMl.Federated.Rounds;
using OrleansMl.Updates.Codecs;

namespace OrleansMl.Federated.Updates;

/// <summary>Validates an update before acceptance and precomputes its aggregation metadata.</summary>
internal static class UpdateCheck
{
    private const string Examples = "examples";
    private const string Steps = "steps";
    private const string Loss = "loss";
    private const string Metric = "metric.";
    private const string MetricExamples = "examples.";

    /// <summary>Enough for every score of a model with many outputs.</summary>
    private const int MaxMetrics = 100;

    /// <summary>Validates and screens an update.</summary>
    /// <param name="form">The round that the update would count toward.</param>
    /// <param name="baseRound">The round whose weights the update was trained from.</param>
    /// <param name="file">The update, with shapes already validated.</param>
    /// <param name="last">The previous round's weight change if cosine screening is on; otherwise null.</param>
    /// <param name="lossRatio">The factor by which the update changes the central loss, or null if not evaluated.</param>
    /// <returns>The update's metadata, or the rejection.</returns>
    public static (UpdateMetadata? Facts, UpdateResponse? Refusal) Validate(
        RoundForm form,
        int baseRound,
        UpdateFile file,
        PreviousRoundDelta? last,
        double? lossRatio = null
    )
    {
        UpdateMetadata info;
        try
        {
            info = ReadMetadata(file.Metadata);

            // Exact counts would leak what the noise protects.
            if (form.Plan.Plan.Privacy is null)
                info = info with
                {
                    Skipped = ReadCounts(file.Metadata, SkippedExamples.Prefix),
                    Flagged = ReadCounts(file.Metadata, FlaggedExamples.Prefix),
                };
        }
        catch (InvalidDataException error)
        {
            return (null, Reject(UpdateRefusals.Facts, error.Message));
        }
        var statistics = UpdateStatistics.Of(file, 0);
        var verdict = form.Screen.Screen(
            info,
            statistics,
            statistics.Finite ? last?.Cosine(file) : null,
            form.Brief.MedianNorm,
            lossRatio
        );
        if (verdict.Refusal is { } rejection)
            return (null, Reject(rejection, verdict.Message));
        if (form.SeesClusters)
        {
            try
            {
                info = info with { Metrics = AddChosenCluster(info, file, form.Clusters) };
            }
            catch (InvalidDataException error)
            {
                return (null, Reject(UpdateRefusals.Format, error.Message));
            }
        }
        return Weigh(form, baseRound, file, info, statistics, verdict);
    }

    public static UpdateResponse Reject(string rejection, string error) =>
        new() { Refusal = rejection, Error = error };

    /// <summary>Adds the chosen model to the device's metrics. It is inferred from the update, so a device cannot claim a model that it did not train.</summary>
    private static Dictionary<string, double> AddChosenCluster(
        UpdateMetadata info,
        UpdateFile file,
        int clusters
    )
    {
        var chosen = ClusterShares.FindChosen(file, clusters);
        var metrics = new Dictionary<string, double>(info.Metrics);
        for (var cluster = 0; cluster < clusters; cluster++)
            metrics[ClusterNames.Share(cluster)] = cluster == chosen ? 1 : 0;
        return metrics;
    }

    private static (UpdateMetadata? Facts, UpdateResponse? Refusal) Weigh(
        RoundForm form,
        int baseRound,
        UpdateFile file,
        UpdateMetadata info,
        VectorStatistics statistics,
        ScreenVerdict verdict
    )
    {
        try
        {
            info = info with { Norm = statistics.Norm };
            var weight = form.Weigh(info, baseRound);
            var factor = verdict.Factor;
            if (form.ClipNorm > 0 && statistics.Norm * factor > form.ClipNorm)
                factor = form.ClipNorm / statistics.Norm;
            info = info with
            {
                Coefficient = weight.Coefficient * factor,
                Coefficient2 = weight.Coefficient2,
                A = weight.A,
                B = weight.B,
            };
        }
        catch (InvalidDataException error)
        {
            return (null, Reject(UpdateRefusals.Facts, error.Message));
        }
        if (!Fits(form, statistics, info.Coefficient))
            return (null, TooLarge(statistics));
        if (file.Sets == 1)
            return (info, null);
        var second = UpdateStatistics.Of(file, 1);
        return !second.Finite
                ? (
                    null,
                    Reject(
                        UpdateRefusals.NotFinite,
                        "The update's control variate contains infinite or NaN values."
                    )
                )
            : Fits(form, second, info.Coefficient2) ? (info, null)
            : (null, TooLarge(second));
    }

    private static bool Fits(RoundForm form, VectorStatistics statistics, double coefficient) =>
        FixedPointScale.Fits(
            statistics.Largest,
            coefficient,
            form.Plan.ScaleBits,
            RoundScale.Updates(form.Brief.Spec.Cohort)
        );

    private static UpdateResponse TooLarge(VectorStatistics statistics) =>
        Reject(
            UpdateRefusals.OutOfRange,
            $"The update contains a value of magnitude {statistics.Largest:G4}, which is too large to aggregate. Check whether training diverged on the device."
        );

    /// <summary>A metric that cannot be averaged, such as the ROC AUC of one class, says nothing about the weights, and is left out.</summary>
    private static UpdateMetadata ReadMetadata(IReadOnlyDictionary<string, string> metadata)
    {
        var reported = metadata
            .Where(static pair => pair.Key.StartsWith(Metric, StringComparison.Ordinal))
            .ToDictionary(
                static pair => pair.Key[Metric.Length..],
                static pair => Number(pair.Key, pair.Value)
            );
        if (reported.Count > MaxMetrics)
            throw new InvalidDataException(
                $"The update reports {reported.Count} metrics; expected at most {MaxMetrics}."
            );

        var loss = metadata.TryGetValue(Loss, out var text) ? Number(Loss, text) : (double?)null;
        var all = loss is null ? reported : reported.Append(new(Loss, loss.Value));
        var undefined = all.Where(static pair => !LeafTotals.CanAverage(pair.Value))
            .Select(static pair => pair.Key)
            .Distinct()
            .ToList();
        var examples = all.Select(static pair => pair.Key)
            .Distinct()
            .Where(name => metadata.ContainsKey(MetricExamples + name))
            .ToDictionary(
                static name => name,
                name => ReadInteger(metadata, MetricExamples + name)!.Value
            );

        return new UpdateMetadata
        {
            Examples = ReadInteger(metadata, Examples) ?? throw CreateError(Examples, "nothing"),
            Steps = (int)Math.Min(int.MaxValue, ReadInteger(metadata, Steps) ?? 0),
            Loss = loss is { } value && LeafTotals.CanAverage(value) ? value : double.NaN,
            Metrics = reported
                .Where(static pair => LeafTotals.CanAverage(pair.Value))
                .ToDictionary(),
            MetricExamples = examples.Count > 0 ? examples : null,
            UndefinedMetrics = undefined.Count > 0 ? undefined : null,
        };
    }

    private static IReadOnlyDictionary<string, long>? ReadCounts(
        IReadOnlyDictionary<string, string> metadata,
        string prefix
    ) =>
        ExampleCounts.Sum(
            metadata
                .Keys.Where(key => key.StartsWith(prefix, StringComparison.Ordinal))
                .Select(key =>
                    KeyValuePair.Create(key[prefix.Length..], ReadInteger(metadata, key)!.Value)
                )
        );

    private static long? ReadInteger(IReadOnlyDictionary<string, string> metadata, string name) =>
        !metadata.TryGetValue(name, out var text) ? null
        : long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var value)
            ? value
        : throw CreateError(name, $"'{text}'");

    // Python writes infinity as 'inf'.
    private static double Number(string name, string text) =>
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var value)
            ? value
        : text is "inf" or "-inf" ? double.NaN
        : throw new InvalidDataException(
            $"The update reports the value '{text}' for the metric '{name}'. Expected a number."
        );

    private static InvalidDataException CreateError(string name, string actual) =>
        new($"'{name}' in the update's metadata: expected an integer, got {actual}.");
}
