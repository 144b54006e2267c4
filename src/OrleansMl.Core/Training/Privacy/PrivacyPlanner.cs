using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Privacy;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Models;
using OrleansMl.Core.Privacy;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Schedules;

namespace OrleansMl.Core.Training.Privacy;

/// <summary>Calibrates the noise of a private training, and states what its guarantee does not cover.</summary>
internal static class PrivacyPlanner
{
    private const long MaxSteps = 100_000;
    private const int MaxNamedColumns = 10;

    /// <summary>Reports the settings that need exact values from the held-out rows of a private dataset.</summary>
    public static void RequireNoTuning(
        TrainingConfig config,
        DatasetManifest dataset,
        DocumentParseContext reading
    )
    {
        foreach (var (i, output) in config.Outputs.Index())
        {
            if (dataset.Policy is not null && output.Threshold is { Value: null })
                reading.ReportKey(
                    $"output_features[{i}].threshold",
                    "a threshold cannot be tuned on a private dataset; set a fixed one, such as threshold: 0.2."
                );
        }
    }

    /// <summary>Adds the guarantee to a plan, or reports why there can be none.</summary>
    /// <param name="config">The configuration, with its inputs listed.</param>
    /// <param name="dataset">The dataset, with declared statistics.</param>
    /// <param name="reading">Receives the errors.</param>
    public static TrainingPlan Complete(
        TrainingPlan plan,
        TrainingConfig config,
        DatasetManifest dataset,
        DocumentParseContext reading
    )
    {
        var rows = dataset.Statistics.First(split => split.Split == "train").Rows;
        var length = new TrainingLength(rows, plan.Trainer);
        CheckLayers(plan.Model, reading);
        if (dataset.Policy is not null)
            CheckPromotion(config, plan.Model, reading);
        if (length.TotalSteps > MaxSteps)
            reading.ReportKey(
                "trainer.epochs",
                $"private training takes at most {MaxSteps:N0} steps, got {length.TotalSteps:N0}; use fewer epochs or larger batches."
            );
        if (reading.Failed || Calibrate(config, length, reading) is not { } guarantee)
            return plan;

        guarantee = guarantee with { NotCovered = [.. ListNotCovered(config, dataset)] };
        return plan with
        {
            Privacy = new PrivacyPlan(guarantee, length),
            Diagnoses = false,
            Notes = [.. Describe(guarantee, dataset, rows), .. plan.Notes],
        };
    }

    private static PrivacyGuarantee? Calibrate(
        TrainingConfig config,
        TrainingLength length,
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
                NoiseMultiplier = config.CalibratedNoise
                    ?? NoiseCalibration.FindNoise(
                        PrivacyAccountants.Pld,
                        privacy.Epsilon,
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
        foreach (var (i, text) in (config.Promotion?.When ?? []).Index())
        {
            if (
                PromotionRule.TryParse(text, out var rule, out _)
                && rule.Metrics.Select(metric => metric.Metric).Except(available).FirstOrDefault()
                    is { } missing
            )
                reading.ReportKey(
                    "promotion",
                    $"when[{i}]",
                    $"the metric '{missing}' is not computed on a private dataset; use {string.Join(", ", available)}."
                );
        }
    }

    private static IEnumerable<string> ListNotCovered(
        TrainingConfig config,
        DatasetManifest dataset
    )
    {
        if (config.StartFrom is { } start)
            yield return $"the training of {start.Model}, from which this model starts";
        if (PrivacyPolicies.FindUncoveredSplit(dataset) is { } split)
        {
            var remedy =
                split is PrivacyPolicies.SplitOfRepeats
                    ? "import the rows with --split-key, or again once the dataset is private"
                    : "import the dataset with the default split by hash";
            yield return $"the dataset's {split}, in which one added row can change several training rows ({remedy})";
        }
        if (dataset.Policy is not null)
        {
            yield return "the dataset's schema and declared row count, which are public";
            yield break;
        }

        var fitted = DeclaredStatistics
            .ListFeatures(config)
            .Select(feature => feature.Column)
            .Where(column =>
                !config.Privacy!.Columns.ContainsKey(column) && IsFitted(config, dataset, column)
            )
            .Distinct()
            .ToList();
        if (fitted.Count > 0)
        {
            var named = string.Join(", ", fitted.Take(MaxNamedColumns).Select(name => $"'{name}'"));
            var more = fitted.Count > MaxNamedColumns ? " and others" : "";
            yield return $"the scaling, categories and classes of {named}{more}, which the model file contains (declare them under privacy.columns)";
        }
        if (
            ProbabilisticLabels
                .FindAll(dataset, config.Outputs.Select(output => output.Column))
                .Count > 0
        )
            yield return "the label model, which was fitted on all rows";
        if (config.InputsExcept is not null)
            yield return "the choice of input columns";
        if (config.Outputs.Any(output => output.Threshold is { Value: null }))
            yield return "the validation rows, on which the threshold is tuned";
        yield return "the row count, metrics, warnings, reports and drift reference, which are exact (make the dataset private to protect them)";
    }

    private static bool IsFitted(TrainingConfig config, DatasetManifest dataset, string column) =>
        dataset.Schema.First(other => other.Name == column).Kind is not ColumnKind.Boolean
        && !DeclaredStatistics.IsHashedText(config, column)
        && config.Inputs.Where(input => input.Column == column).ToList() switch
        {
            [{ Type: FeatureType.Image, Preprocessing.Scaling: ScalingKind.Unit }] => false,
            _ => true,
        };

    private static IEnumerable<string> Describe(
        PrivacyGuarantee guarantee,
        DatasetManifest dataset,
        long rows
    )
    {
        yield return $"Differential privacy: epsilon {guarantee.Epsilon} at delta {guarantee.Delta:0.##########} per row, with noise multiplier {guarantee.NoiseMultiplier:G3} over {guarantee.Steps:N0} steps.";
        yield return $"Not covered by differential privacy: {string.Join("; ", guarantee.NotCovered)}.";
        if (dataset.Policy is not null)
            yield return "The dataset is private, so metrics contain noise. A split with few rows gets no metrics. A row is skipped if its target is missing or is not one of the declared classes.";
        if (guarantee.Delta * rows >= 1)
            yield return $"The privacy guarantee is weak, because delta is too large for {rows:N0} training rows. Set privacy.delta below 1 / {rows:N0}.";
    }
}
