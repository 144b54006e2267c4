using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Privacy;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Models;
using OrleansMl.Core.Privacy;
using OrleansMl.Core.Reports;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Schedules;

namespace OrleansMl.Core.Training.Privacy;

/// <summary>Calibrates the noise of a private training, and states what its guarantee does not cover.</summary>
internal static class PrivacyPlanner
{
    private const long MaxSteps = 100_000;

    /// <summary>Adds the guarantee to a plan, or reports why there can be none.</summary>
    /// <param name="config">The configuration, with its inputs listed.</param>
    /// <param name="dataset">The dataset, with declared statistics.</param>
    /// <param name="isDatasetPrivate">Whether its owner has declared the row count, which then costs nothing.</param>
    /// <param name="reading">Receives the errors.</param>
    public static TrainingPlan Complete(
        TrainingPlan plan,
        TrainingConfig config,
        DatasetManifest dataset,
        bool isDatasetPrivate,
        DocumentParseContext reading
    )
    {
        var rows = dataset.Rows;
        var countEpsilon = isDatasetPrivate ? 0 : NoisyRowCount.EpsilonOf(config.Privacy!);
        var length = new TrainingLength(rows, plan.Trainer);
        CheckLayers(plan.Model, reading);
        CheckPromotion(config, plan.Model, reading);
        if (length.TotalSteps > MaxSteps)
            reading.ReportKey(
                "trainer.epochs",
                $"private training takes at most {MaxSteps:N0} steps, got {length.TotalSteps:N0}; use fewer epochs or larger batches."
            );
        if (reading.Failed || Calibrate(config, length, countEpsilon, reading) is not { } guarantee)
            return plan;

        guarantee = guarantee with { NotCovered = [.. ListNotCovered(config, isDatasetPrivate)] };
        return plan with
        {
            Privacy = new PrivacyPlan(guarantee, length, countEpsilon),
            Diagnoses = false,
            Notes = [.. Describe(guarantee, rows), .. plan.Notes],
        };
    }

    private static PrivacyGuarantee? Calibrate(
        TrainingConfig config,
        TrainingLength length,
        double countEpsilon,
        DocumentParseContext reading
    )
    {
        var privacy = config.Privacy!;
        var rate = Math.Min(1, (double)length.BatchSize / length.Rows);
        try
        {
            return new PrivacyGuarantee
            {
                Epsilon = privacy.Epsilon,
                Delta = privacy.Delta,
                ClipNorm = privacy.ClipNorm,
                SamplingRate = rate,
                Steps = length.TotalSteps,
                Rows = length.Rows,
                NoiseMultiplier = config.CalibratedNoise
                    ?? NoiseCalibration.FindNoise(
                        PrivacyAccountants.Pld,
                        privacy.Epsilon - countEpsilon,
                        privacy.Delta,
                        rate,
                        length.TotalSteps
                    ),
            };
        }
        catch (ArgumentException)
        {
            return reading.Reject<PrivacyGuarantee>(
                "privacy",
                "epsilon",
                $"no noise level can guarantee epsilon {privacy.Epsilon} at delta {privacy.Delta} over {length.TotalSteps:N0} training steps; raise epsilon or delta."
            );
        }
    }

    private static void CheckLayers(ModelPlan model, DocumentParseContext reading)
    {
        var lists = model
            .Inputs.Select((input, i) => ($"input_features[{i}].encoder", input.Encoder))
            .Append(("combiner", model.Combiner));
        foreach (var (path, layers) in lists)
        {
            if (layers.Any(layer => layer is BatchNorm1dLayer or BatchNorm2dLayer or ResidualLayer))
                reading.ReportKey(
                    path,
                    "batch normalization mixes the rows of a batch, which breaks differential privacy; use layer normalization or no normalization. If the encoder is a resnet, replace it with a cnn."
                );
        }
    }

    private static void CheckPromotion(
        TrainingConfig config,
        ModelPlan model,
        DocumentParseContext reading
    )
    {
        var available = PrivateMetrics.ListNames(model.Heads).ToList();
        var remedy =
            available.Count > 0 ? $"use {string.Join(", ", available)}" : "remove the rule";
        foreach (var (i, text) in (config.Promotion?.When ?? []).Index())
        {
            if (!PromotionRule.TryParse(text, out var rule, out _))
                continue;

            // Reports and leakage checks look at the exact rows.
            var missing = rule
                .Metrics.Select(metric => metric.Metric)
                .Except(available)
                .Concat(
                    rule.ReportedMetrics.Where(metric =>
                            metric
                                is not {
                                    Section: ReportSections.Privacy,
                                    Name: "epsilon" or "delta"
                                }
                        )
                        .Select(metric => $"{metric}")
                )
                .Concat(rule.TestsWarnings ? ["warnings"] : [])
                .FirstOrDefault();
            if (missing is not null)
                reading.ReportKey(
                    "promotion",
                    $"when[{i}]",
                    $"the metric '{missing}' is not computed with differential privacy; {remedy}."
                );
        }
    }

    private static IEnumerable<string> ListNotCovered(TrainingConfig config, bool isDatasetPrivate)
    {
        if (config.StartFrom is { } start)
            yield return $"the training of {start.Model}, from which this model starts";
        yield return isDatasetPrivate
            ? "the dataset's schema and declared row count, which are public"
            : "the dataset's schema, which is public";
    }

    private static IEnumerable<string> Describe(PrivacyGuarantee guarantee, long rows)
    {
        yield return $"Differential privacy: epsilon {guarantee.Epsilon} at delta {guarantee.Delta:0.##########} per row, with noise multiplier {guarantee.NoiseMultiplier:G3} over {guarantee.Steps:N0} steps.";
        yield return $"Not covered by differential privacy: {string.Join("; ", guarantee.NotCovered)}.";
        yield return "Metrics and row counts contain noise. A split with few rows gets no metrics. A row is skipped if its target is missing or is not one of the declared classes.";
        if (guarantee.Delta * rows >= 1)
            yield return $"The privacy guarantee is weak, because delta is too large for about {rows:N0} training rows. Set privacy.delta below 1 / {rows:N0}.";
    }
}
