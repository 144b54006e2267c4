using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Configuration.Kinds;
using OrleansMl.Core.Training.Families;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Training.Architectures.Regression;

/// <summary>Plans the columns that scale a row: a sample weight scales its loss, and an exposure its prediction.</summary>
internal static class RowScales
{
    private const string WeightKey = "sample_weight";
    private const string ExposureKey = "exposure";

    /// <summary>An infinite scale turns every value into the feature 0, so no split or coefficient depends on an exposure.</summary>
    private static readonly NumberTransform NoFeature = new(
        Fill: 1,
        Shift: 0,
        double.PositiveInfinity
    );

    /// <summary>Returns an input for each exposure column that the dataset has.</summary>
    public static List<InputPlan> PlanExposures(
        TrainingConfig config,
        PlannedColumns columns,
        FeatureNames names
    ) =>
        [
            .. config
                .Outputs.Select(output => output.Exposure)
                .OfType<string>()
                .Distinct()
                .Select(columns.Peek)
                .OfType<PlannedColumn>()
                .Select(column => new InputPlan(
                    names.Of(column.Name),
                    column.Name,
                    NoFeature,
                    [],
                    Width: 1
                )
                {
                    Source = column.Column,
                }),
        ];

    public static HeadPlan? AddTo(
        HeadPlan? head,
        OutputFeatureConfig output,
        List<InputPlan> exposures,
        PlannedColumns columns
    )
    {
        if (head is null)
            return null;

        head = head with { SampleWeight = output.SampleWeight };
        if (exposures.Find(input => input.Column == output.Exposure) is not { } exposure)
            return head;

        // The score 0 predicts the mean rate.
        var mean = columns.Peek(exposure.Column)!.Train.Mean!.Value;
        return head with
        {
            Exposure = exposure.Name,
            TargetShift = head.TargetShift - (float)Math.Log(mean),
        };
    }

    /// <summary>Reports unsuitable columns, and trainings that would ignore them.</summary>
    public static void Check(TrainingConfig config, PlannedColumns columns, ModelStart? start)
    {
        var reading = columns.Reading;
        foreach (var (i, output) in config.Outputs.Index())
        {
            var path = $"output_features[{i}]";
            if (
                output.SampleWeight is { } weight
                && (
                    FindUnweightedTraining(config, start)
                    ?? FindColumnProblem(weight, path, columns)
                )
                    is { } weightProblem
            )
                reading.ReportKey(path, WeightKey, weightProblem);

            if (
                output.Exposure is { } exposure
                && (
                    FindExposureProblem(config, output)
                    ?? FindColumnProblem(exposure, path, columns)
                )
                    is { } exposureProblem
            )
                reading.ReportKey(path, ExposureKey, exposureProblem);

            if (
                start?.Head(output.Name) is { } then
                && (then.Exposure is null) != (output.Exposure is null)
            )
                reading.ReportKey(
                    "start_from",
                    $"'{output.Name}' has an exposure in only one of {start.Version} and this run; use it in both, or remove start_from."
                );
        }
    }

    public static IEnumerable<string> Notes(TrainingConfig config)
    {
        foreach (var output in config.Outputs)
        {
            if (output.SampleWeight is { } weight)
                yield return $"The loss of '{output.Name}' weights each row by '{weight}', as comparisons do. The run's other metrics and tuned thresholds count all rows equally.";
            if (output.Exposure is { } exposure)
                yield return $"'{output.Name}' is predicted as a rate times '{exposure}', which requests must include; send 1 to get the rate. The baseline ignores the exposure.";
        }
    }

    private static string? FindUnweightedTraining(TrainingConfig config, ModelStart? start)
    {
        var training = config switch
        {
            { Online: not null } => "an online run",
            { Privacy: not null } => "private training",
            // The members of an ensemble are checked one by one.
            { ModelType: not ModelType.Network } => null,
            _ when start is not null && !SolverDefaults.SolvesUpdate(config, start) =>
                "the fine-tuning of a network",
            { Family.Traits: { SupportsRowWeights: false } traits } => traits.Description,
            _ => null,
        };
        return training is null
            ? null
            : $"{training} does not support row weights; use model_type: trees, or a linear model that is solved with the newton optimizer.";
    }

    private static string? FindExposureProblem(TrainingConfig config, OutputFeatureConfig output)
    {
        if (output.Loss.VariancePower is null)
            return "an exposure needs loss: { type: poisson } or loss: { type: tweedie }.";
        if (config.Outputs.Any(other => other.Column == output.Exposure))
            return $"'{output.Exposure}' is a target, so it is unknown at prediction time.";

        return config.Inputs.Any(input => input.Column == output.Exposure)
            ? $"'{output.Exposure}' is also a feature, so predictions would not be proportional to it; remove it from input_features."
            : null;
    }

    // Single values are checked when the rows are loaded, because a row without a target needs none.
    private static string? FindColumnProblem(string name, string path, PlannedColumns columns) =>
        columns.KindOf(name) switch
        {
            null => $"{columns.Dataset} has no column '{name}'.",
            not (ColumnKind.Number or ColumnKind.Integer) and var kind =>
                $"expected a column of numbers, but '{name}' has the type {$"{kind}".ToLowerInvariant()}.",
            _ when columns.Find(name, FeatureType.Number, path)?.Train is { Mean: not > 0 } train =>
                $"expected positive numbers, but the training rows of '{name}' range from {train.Minimum} to {train.Maximum}.",
            _ => null,
        };
}
