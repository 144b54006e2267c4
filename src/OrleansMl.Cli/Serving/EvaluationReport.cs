using OrleansMl.Cli.Training;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Validation;

namespace OrleansMl.Cli.Serving;

/// <summary>Compares a served model's metrics with those that training reported for a split, and with a baseline that ignores its inputs.</summary>
internal sealed class EvaluationReport
{
    private readonly ModelVersionId _version;
    private readonly IEvaluationSource _source;
    private readonly EvaluationAccumulator _accumulator;
    private readonly double _seconds;
    private readonly IReadOnlyDictionary<string, double> _metrics;
    private readonly IReadOnlyDictionary<string, double> _baseline;
    private readonly IReadOnlyDictionary<string, ConfidenceInterval> _intervals;
    private readonly string? _intervalMethod;

    private EvaluationReport(
        ModelVersionId version,
        IEvaluationSource source,
        EvaluationAccumulator accumulator,
        double seconds,
        Evaluation? reported,
        string prefix
    )
    {
        _version = version;
        _source = source;
        _accumulator = accumulator;
        _seconds = seconds;
        _metrics = accumulator.Compute();
        _baseline = accumulator.ComputeBaseline();
        (_intervals, _intervalMethod) = accumulator.ComputeIntervals(_metrics);
        Reported = new(_metrics, accumulator.Examples, reported, prefix);
    }

    public ReportedMetrics Reported { get; }

    /// <summary>The output that was scored, if the model has several; null if it has one.</summary>
    private string? Output { get; init; }

    /// <summary>Requests a prediction for every example and builds the report.</summary>
    /// <exception cref="InvalidInputException">There is nothing to score.</exception>
    public static async Task<EvaluationReport> CreateAsync(
        CliSession session,
        ModelVersionSnapshot version,
        IEvaluationSource source,
        string? target,
        string split
    )
    {
        var signature = TrainedColumns.SignatureOf(version);
        var output = ScoredOutput.Of(signature, target);
        var trained = TrainedOutputs.Find(version, output.Output.Name);
        if (output.Labels.Count == 0 && trained is not null)
            output = output with { Labels = trained.Classes };
        output = output with
        {
            PositiveClass = PositiveClasses.FindRecorded(version, output.Output.Name),
        };

        // Pin the version so that an alias move cannot mix two versions' predictions.
        var client = session.Client.Model(version.Id.Name, $"{version.Id.Version}");
        var began = session.Environment.TimeProvider.GetTimestamp();
        var accumulator = new EvaluationAccumulator(
            output,
            trained,
            new ExampleKeys(version.Evaluations.ElementAtOrDefault(0))
        )
        {
            TrainedLabels =
                version.Lineage.Data?.Labels is { } labels && !ImplausibleLabels.AreKeptBy(version)
                    ? new(labels.Low, labels.High)
                    : null,
        };
        await foreach (
            var example in source.PredictAsync(client, signature, output, session.Stopping)
        )
            accumulator.Add(example);
        accumulator.Complete();
        foreach (var sentence in source.Reading)
            session.Note(sentence);

        if (accumulator.Examples == 0)
            throw new InvalidInputException(
                $"there are no examples to score in {source}{(source.FirstReason is { } reason ? $": {reason}" : accumulator.MissingGroundTruth > 0 ? $": no row has a valid ground-truth value in '{target ?? output.Column}'" : "")}."
            );
        return new EvaluationReport(
            version.Id,
            source,
            accumulator,
            session.Environment.TimeProvider.GetElapsedTime(began).TotalSeconds,
            version.Evaluations.FirstOrDefault(e => e.Split == split),
            output.IsOnly ? "" : $"{output.Output.Name}_"
        )
        {
            Output = output.IsOnly ? null : output.Output.Name,
        };
    }

    public void Show(CliSession session)
    {
        var confusion = _accumulator.Confusion;
        double? accuracy = Metric(_metrics, MetricNames.Accuracy);
        session.Result(
            new
            {
                model = _version,
                output = Output,
                source = $"{_source}",
                features = _source.Features,
                imputed = _source.Imputed,
                unseen = _source.Unseen?.Categories,
                examples = _accumulator.Examples,
                correct = confusion?.Correct,
                accuracy,
                reportedAccuracy = Metric(Reported.Values, MetricNames.Accuracy),
                matchesReported = Reported.MatchesReported,
                seconds = _seconds,
                labels = confusion?.Labels,
                confusionMatrix = confusion?.Matrix,
                positiveClass = _accumulator.PositiveClass,
                unmatchedLabels = _accumulator.UnmatchedLabels,
                metrics = _metrics,
                reported = Reported.Values,
                baseline = _baseline,
                confidenceIntervals = _intervals,
                intervalMethod = _intervalMethod,
                threshold = _accumulator.Output.Threshold,
                unanswered = _source.Unanswered,
                withoutTruth = _accumulator.MissingGroundTruth,
            },
            () => ShowText(session)
        );
    }

    private void ShowText(CliSession session)
    {
        session.Line($"{_version} on {_source}");
        if (Output is not null)
            session.Line($"output '{Output}'; --target selects another");
        if (_source.Features is { } features)
            session.Line($"{features}");
        if (_accumulator.Confusion is { } confusion)
            ShowConfusion(session, confusion);
        Reported.ShowTable(session, _baseline, _intervals);
        EvaluationText.ShowMethod(session, _intervalMethod);
        session.Line(
            _accumulator.Confusion is { } counts
                ? $"accuracy {counts.Accuracy:0.0000} ({counts.Correct} of {counts.Examples}), reported by training: {(Metric(Reported.Values, MetricNames.Accuracy) is { } r ? $"{r:0.0000}" : "none")}; {counts.Examples / _seconds:0} predictions/s"
                : $"{_accumulator.Examples} examples; {_accumulator.Examples / _seconds:0} predictions/s"
        );
        foreach (var note in _accumulator.Notes())
            session.Line($"note: {note}");
        if (Imputations.Summarize(_source.Imputed) is { } imputed)
            session.Line($"note: {imputed}");
        foreach (var unseen in _source.Unseen?.Sentences() ?? [])
            session.Line($"note: {unseen}");
        if (_source.Unanswered > 0)
            session.Line(
                $"note: {Plurals.Count(_source.Unanswered, "row has", "rows have")} no prediction; first error: {_source.FirstReason}"
            );
        if (_accumulator.MissingGroundTruth > 0)
            session.Line(
                $"note: {Plurals.Count(_accumulator.MissingGroundTruth, "row was skipped because it has", "rows were skipped because they have")} no ground truth"
            );
    }

    private static void ShowConfusion(CliSession session, ConfusionCounter confusion) =>
        session.Table(
            ["true \\ predicted", .. confusion.Labels, "recall"],
            confusion.Labels.Select(
                IReadOnlyList<string> (label, i) =>
                {
                    var row = confusion.Matrix[i];
                    var total = row.Sum();
                    return
                    [
                        label,
                        .. row.Select(n => $"{n}"),
                        total == 0 ? "" : $"{(double)row[i] / total:0.000}",
                    ];
                }
            )
        );

    private static double? Metric(IReadOnlyDictionary<string, double> metrics, string name) =>
        metrics.TryGetValue(name, out var value) ? value : null;
}
