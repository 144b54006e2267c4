using System.Globalization;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Federated;
using OrleansMl.Core.Federated.Configuration;
using OrleansMl.Core.Federated.Rounds;
using OrleansMl.Core.Federated.Rounds.Clusters;
using OrleansMl.Core.Federated.Rounds.FixedPoint;
using OrleansMl.Core.Federated.Rounds.Screening;
using OrleansMl.Services.Federated.Rounds;
using OrleansMl.Updates.Codecs;

namespace OrleansMl.Services.Federated.Updates;

/// <summary>Validates an update before acceptance and precomputes its aggregation metadata.</summary>
internal static class UpdateCheck
{
    private const string Examples = "examples";
    private const string Steps = "steps";
    private const string Loss = "loss";
    private const string Metric = "metric.";

    /// <summary>Enough for every score of a model with many outputs.</summary>
    private const int MostMetrics = 100;

    /// <summary>Larger values, multiplied by example counts, could not be summed exactly.</summary>
    private const double MostMetric = 1_000_000;

    /// <summary>Validates and screens an update.</summary>
    /// <param name="form">The round that the update would count toward.</param>
    /// <param name="baseRound">The round whose weights the update was trained from.</param>
    /// <param name="file">The update, with shapes already validated.</param>
    /// <param name="last">The previous round's weight change if cosine screening is on; otherwise null.</param>
    /// <param name="lossRatio">The factor by which the update changes the central loss, or null if not evaluated.</param>
    /// <returns>The update's metadata, or the rejection.</returns>
    public static (UpdateFacts? Facts, UpdateAnswer? Refusal) Validate(
        RoundForm form,
        int baseRound,
        UpdateFile file,
        PreviousRoundDelta? last,
        double? lossRatio = null
    )
    {
        UpdateFacts facts;
        try
        {
            facts = ReadFacts(file.Metadata);
        }
        catch (InvalidDataException error)
        {
            return (null, Reject(UpdateRefusals.Facts, error.Message));
        }
        var figures = UpdateStatistics.Of(file, 0);
        var verdict = form.Screen.Judge(
            facts,
            figures,
            figures.Finite ? last?.Cosine(file) : null,
            form.Brief.MedianNorm,
            lossRatio
        );
        if (verdict.Refusal is { } refusal)
            return (null, Reject(refusal, verdict.Message));
        if (form.SeesClusters)
        {
            try
            {
                facts = facts with { Metrics = AddChosenCluster(facts, file, form.Clusters) };
            }
            catch (InvalidDataException error)
            {
                return (null, Reject(UpdateRefusals.Format, error.Message));
            }
        }
        return Weigh(form, baseRound, file, facts, figures, verdict);
    }

    public static UpdateAnswer Reject(string refusal, string error) =>
        new() { Refusal = refusal, Error = error };

    /// <summary>Adds the chosen model to the device's metrics. It is inferred from the update, so a device cannot claim a model that it did not train.</summary>
    private static Dictionary<string, double> AddChosenCluster(
        UpdateFacts facts,
        UpdateFile file,
        int clusters
    )
    {
        var chosen = ClusterShares.FindChosen(file, clusters);
        var metrics = new Dictionary<string, double>(facts.Metrics);
        for (var cluster = 0; cluster < clusters; cluster++)
            metrics[ClusterNames.Share(cluster)] = cluster == chosen ? 1 : 0;
        return metrics;
    }

    private static (UpdateFacts? Facts, UpdateAnswer? Refusal) Weigh(
        RoundForm form,
        int baseRound,
        UpdateFile file,
        UpdateFacts facts,
        VectorStatistics figures,
        ScreenVerdict verdict
    )
    {
        try
        {
            facts = facts with { Norm = figures.Norm };
            var weight = form.Weigh(facts, baseRound);
            var factor = verdict.Factor;
            if (form.ClipNorm > 0 && figures.Norm * factor > form.ClipNorm)
                factor = form.ClipNorm / figures.Norm;
            facts = facts with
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
        if (!Fits(form, figures, facts.Coefficient))
            return (null, TooLarge(figures));
        if (file.Sets == 1)
            return (facts, null);
        var second = UpdateStatistics.Of(file, 1);
        return !second.Finite
                ? (
                    null,
                    Reject(
                        UpdateRefusals.NotFinite,
                        "The update's control variate contains infinite or NaN values."
                    )
                )
            : Fits(form, second, facts.Coefficient2) ? (facts, null)
            : (null, TooLarge(second));
    }

    private static bool Fits(RoundForm form, VectorStatistics figures, double coefficient) =>
        FixedPointScale.Fits(
            figures.Largest,
            coefficient,
            form.Plan.ScaleBits,
            RoundScale.Updates(form.Brief.Spec.Cohort)
        );

    private static UpdateAnswer TooLarge(VectorStatistics figures) =>
        Reject(
            UpdateRefusals.OutOfRange,
            $"The update contains a value of magnitude {figures.Largest:G4}, which is too large to aggregate. Check whether training diverged on the device."
        );

    private static UpdateFacts ReadFacts(IReadOnlyDictionary<string, string> metadata)
    {
        var metrics = metadata
            .Where(static pair => pair.Key.StartsWith(Metric, StringComparison.Ordinal))
            .ToDictionary(
                static pair => pair.Key[Metric.Length..],
                static pair => Number(pair.Key, pair.Value)
            );
        return metrics.Count <= MostMetrics
            ? new UpdateFacts
            {
                Examples = Whole(metadata, Examples) ?? throw Wrong(Examples, "nothing"),
                Steps = (int)Math.Min(int.MaxValue, Whole(metadata, Steps) ?? 0),
                Loss = metadata.TryGetValue(Loss, out var loss) ? Number(Loss, loss) : double.NaN,
                Metrics = metrics,
            }
            : throw new InvalidDataException(
                $"The update reports {metrics.Count} metrics; expected at most {MostMetrics}."
            );
    }

    private static long? Whole(IReadOnlyDictionary<string, string> metadata, string name) =>
        !metadata.TryGetValue(name, out var text) ? null
        : long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var value)
            ? value
        : throw Wrong(name, $"'{text}'");

    private static double Number(string name, string text) =>
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var value)
        && Math.Abs(value) <= MostMetric
            ? value
            : throw new InvalidDataException(
                $"The update reports the value '{text}' for the metric '{name}'. Expected a number whose absolute value is at most {MostMetric:N0}."
            );

    private static InvalidDataException Wrong(string name, string actual) =>
        new($"'{name}' in the update's metadata: expected an integer, got {actual}.");
}
