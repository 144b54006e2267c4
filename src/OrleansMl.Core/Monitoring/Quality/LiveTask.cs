using System.Globalization;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Core.Training.Tasks.Classification;
using OrleansMl.Core.Training.Tasks.OwnLosses;
using OrleansMl.Core.Training.Tasks.Regression;
using OrleansMl.Updates.Values;
using static System.FormattableString;

namespace OrleansMl.Core.Monitoring.Quality;

/// <summary>What a version's live predictions can be scored against, and by which metrics.</summary>
public sealed class LiveTask(ModelVersionSnapshot version)
{
    private const int MaxQuoted = 60;

    /// <summary>The variance of larger squared errors would overflow.</summary>
    private const double MaxNumber = 1e70;

    private static readonly string[] HeldOutSplits = ["test", "validation", "cross_validation"];

    public TaskEvaluator Evaluator { get; } = CreateEvaluator(version);

    /// <summary>Why the version has no live quality; null if it has.</summary>
    public string? Unsupported =>
        Evaluator switch
        {
            { ExpectedTruth: null } => Explain(
                $"served predictions of the task '{TaskRegistry.Of(version.Signature).Key}' cannot be scored against a label, a number or spans"
            ),
            RegressionEvaluator or ClassificationEvaluator when PredictsOnlyVectors() => Explain(
                "it predicts neither a class nor one number per row"
            ),
            _ => null,
        };

    public ModelVersionId Version => version.Id;

    /// <summary>The columns of the inputs, followed by the label's. Empty unless the version was trained to predict one column.</summary>
    public IReadOnlyList<string> Columns =>
        field ??= TrainedVersion.Of(version).Outputs is [var output]
            ?
            [
                .. TrainedColumns
                    .SignatureOf(version)
                    .Inputs.Select(input => input.Column ?? input.Name),
                output.Column,
            ]
            : [];

    /// <summary>The number of named classes; 0 for a boolean output, and for other tasks.</summary>
    public int ClassCount => version.Signature.ClassLabels.Count;

    /// <summary>The fraction of each class among the training rows; empty if they are unknown.</summary>
    public IReadOnlyDictionary<string, double> ClassFractions =>
        version.Signature.Outputs is [var output, ..]
        && TrainedOutputs.Find(version, output.Name) is { } summary
        && summary.TrainingCounts.Sum() is > 0 and var rows
            ? summary
                .Classes.Zip(summary.TrainingCounts)
                .ToDictionary(each => each.First, each => (double)each.Second / rows)
            : [];

    /// <summary>Returns a metric on the version's held-out rows; null if it has none.</summary>
    public LiveMetric? FindTestScore(string metric)
    {
        var evaluation = HeldOutSplits
            .SelectMany(split => version.Evaluations.Where(each => each.Split == split))
            .FirstOrDefault(each =>
                each.Metrics.TryGetValue(metric, out var value) && double.IsFinite(value)
            );
        var interval = evaluation?.ConfidenceIntervals.GetValueOrDefault(metric);
        return evaluation is null
            ? null
            : new()
            {
                Name = metric,
                Value = evaluation.Metrics[metric],
                Low = interval?.Low,
                High = interval?.High,
            };
    }

    /// <summary>Returns why ground truth is of the wrong kind, or null.</summary>
    public string? Check(GroundTruthOutcome outcome, Func<PredictionId, bool> isSigned)
    {
        var truth = new GroundTruth(outcome.Label, outcome.Actual);
        if (
            Evaluator is not ClassificationEvaluator
            && truth.AsNumber() is > MaxNumber or < -MaxNumber
        )
            return Invariant(
                $"Row {outcome.Row} of prediction {outcome.Id}: expected a number between {-MaxNumber} and {MaxNumber}, got {truth.AsNumber()}."
            );

        var isNoClass =
            Evaluator is ClassificationEvaluator
            && (outcome.HasSpans || (outcome.Actual is { } number && !MayBeClass(number)));
        if (Evaluator.Accepts(truth) && !isNoClass && Unsupported is null)
            return Evaluator.Unit is EvaluationUnit.Query
                ? TableQueries.Check(outcome, isSigned)
                : null;

        var text = truth.AsText() ?? "";
        return Unsupported
            ?? Invariant(
                $"Row {outcome.Row} of prediction {outcome.Id}: expected {Evaluator.ExpectedTruth}, got '{(text.Length > MaxQuoted ? $"{text[..MaxQuoted]}…" : text)}'."
            );
    }

    /// <summary>Returns why the version has no such live metric, or null.</summary>
    public string? CheckMetric(string name)
    {
        var steps = Evaluator.Steps;
        if (steps > 0 && QualityText.ParseStep(name) is { Step: var step })
            return step >= 1 && step <= steps
                ? null
                : Invariant($"expected a step from 1 to {steps} for {version.Id}, got '{name}'.");

        var names = QualityMeasures.NamesOf(Evaluator).ToList();

        return Unsupported
            ?? (
                names.Contains(name)
                    ? null
                    : $"expected a live metric of {version.Id} ({string.Join(", ", names)}), got '{name}'."
            );
    }

    private string Explain(string reason) =>
        $"{version.Id} has no live quality, because {reason}. Report a reward in 'value', or run 'oml model evaluate' on a dataset.";

    private bool PredictsOnlyVectors() =>
        version.Signature is { ClassLabels.Count: 0, Outputs.Count: > 0 }
        && version.Signature.Outputs.All(output =>
            output.Auxiliary || output.Shape.Skip(1).Any(length => length > 1)
        );

    private bool MayBeClass(double number)
    {
        var classes = version.Signature.ClassLabels;
        return classes.Count == 0
            || classes.Any(name =>
                double.TryParse(name, CultureInfo.InvariantCulture, out _)
                || (number is 0 or 1 && BooleanText.Read(name) is not null)
            );
    }

    private static TaskEvaluator CreateEvaluator(ModelVersionSnapshot version)
    {
        // A model's own loss is not served, but its classes or numbers are.
        var signature = TrainedColumns.SignatureOf(version);
        if (TaskRegistry.Of(signature) is OwnLossTask)
            signature = signature with { Objective = null };

        var evaluator = TaskEvaluator.Of(signature);
        if (
            evaluator is not RegressionEvaluator
            || version.Signature.Outputs is not [var output, ..]
        )
            return evaluator;

        // Only the evaluations record that an output is a quantile.
        return new RegressionEvaluator(TrainedOutputs.Find(version, output.Name)?.Quantile)
        {
            Labels = version.Lineage.Data?.Labels is { } labels
                ? new(labels.Low, labels.High)
                : null,
        };
    }
}
