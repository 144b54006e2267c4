using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Datasets.Arrays;
using OrleansMl.Core.Numerics;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Metrics.Intervals;
using OrleansMl.Core.Training.Validation;

namespace OrleansMl.Cli.Serving;

/// <summary>Scores predictions with the same metrics as training.</summary>
/// <param name="output">The output that is scored.</param>
/// <param name="trained">What training stored about it; null if it stored nothing, as for an imported model.</param>
/// <param name="keys">Collects the groups and times of the scored rows.</param>
internal sealed class EvaluationAccumulator(
    ScoredOutput output,
    OutputSummary? trained,
    ExampleKeys keys
)
{
    private static readonly string[] BooleanLabels = ["false", "true"];

    private readonly GroundTruthValues _groundTruthValues = new(
        // Labels are compared as strings, even if the classes are integers or unknown.
        output.Type is FeatureType.Category
            ? output.Output with
            {
                Datatype = "BYTES",
            }
            : output.Output,
        output.Type is FeatureType.Category ? output.Labels : []
    );
    private readonly BinaryMetrics _binary = new();

    /// <summary>Whether each label was right: gives accuracy its interval where there are no probabilities.</summary>
    private readonly BinaryMetrics _hits = new();
    private readonly NumberMetrics _number = new(
        OutputBaseline.Of(trained),
        trained?.Quantile,
        output.Width
    );

    /// <summary>One accumulator for each class that may be positive: which of two is rarer is known only after the last row.</summary>
    private readonly CategoryMetrics[] _categories =
        output.Type is FeatureType.Category && output.Labels.Count > 1 && output.Scores is not null
            ?
            [
                .. PositiveCandidates(output)
                    .Select(positive => new CategoryMetrics(output.Labels.Count)
                    {
                        Positive = positive,
                    }),
            ]
            : [];
    private readonly Dictionary<string, int> _classes = output
        .Labels.Select((label, i) => (label, i))
        .DistinctBy(pair => pair.label)
        .ToDictionary(pair => pair.label, pair => pair.i);

    /// <summary>A prediction that lists every class, to match true labels with.</summary>
    private readonly PredictedValue _allClasses = new()
    {
        Label = output.Labels.Count > 0 ? output.Labels[0] : null,
        Probabilities = output.Labels.Distinct().ToDictionary(label => label, _ => 0.0),
    };
    private readonly UnknownLabels _unmatched = new();
    private readonly List<double> _labels = [];
    private readonly List<(ScoredExample Example, double Label)> _doubtful = [];
    private ImplausibleLabels? _implausible;

    /// <summary>The range of a regression's training labels. An example far outside it waits for <see cref="Complete"/>.</summary>
    public LabelRange? TrainedLabels { get; init; }

    /// <summary>A classifier's confusion counts, including unknown classes.</summary>
    public ConfusionCounter? Confusion { get; } =
        output.Type is FeatureType.Number
            ? null
            : new ConfusionCounter(
                output.Type is FeatureType.Binary ? BooleanLabels : output.Labels
            );

    /// <summary>Examples that were scored.</summary>
    public long Examples => Confusion?.Examples ?? _number.Total;

    /// <summary>The number of examples whose ground truth is missing or invalid for the output.</summary>
    public long MissingGroundTruth { get; private set; }

    /// <summary>The output that is scored.</summary>
    public TensorSignature Output => output.Output;

    /// <summary>The class that precision, recall, F1 and PR AUC refer to; null unless a category has two classes and these metrics.</summary>
    public string? PositiveClass =>
        Metrics is CategoryMetrics category && output.Labels.Count == 2
            ? output.Labels[category.Positive]
            : null;

    /// <summary>The number of rows for each true label that matches no class of the model.</summary>
    public IReadOnlyDictionary<string, long> UnmatchedLabels => _unmatched.RowsByLabel;

    /// <summary>Whether the baseline is the training rows'. Otherwise it is the best constant for the evaluated rows.</summary>
    private bool HasTrainedBaseline => OutputBaseline.Of(trained) is not null;

    /// <summary>The accumulator of the output; null when only its accuracy is known.</summary>
    private OutputMetrics? Metrics =>
        output.Type switch
        {
            FeatureType.Number => _number,
            FeatureType.Binary => _binary,
            // Rows of a class unknown to the model are errors, which metrics over known classes would omit.
            _ => Category?.Confusion.Total == Examples ? Category : null,
        };

    private CategoryMetrics? Category =>
        _categories.Length == 2
            ? _categories[
                PositiveClasses.Choose(output.Labels, [.. output.Labels.Select(CountRows)])
            ]
            : _categories.FirstOrDefault();

    public void Add(ScoredExample example)
    {
        if (TrainedLabels is { } range && _groundTruthValues.Number(example.Truth) is { } label)
        {
            _labels.Add(label);
            if (range.IsImplausible(label))
            {
                _doubtful.Add(
                    (
                        example with
                        {
                            Truth = example.Truth.Clone(),
                            Values = example.Values?.Clone(),
                        },
                        label
                    )
                );
                return;
            }
        }

        Score(example);
    }

    /// <summary>Scores the examples that have waited, unless the other labels show that theirs are implausible.</summary>
    public void Complete()
    {
        if (_doubtful.Count == 0)
            return;

        _implausible = ImplausibleLabels.Find(Output.Name, _labels.Count, () => _labels);
        foreach (var (example, label) in _doubtful)
        {
            if (_implausible?.Range.Excludes(label) is not true)
                Score(example);
        }
    }

    /// <summary>Computes all metrics, keyed by name.</summary>
    public IReadOnlyDictionary<string, double> Compute() =>
        Metrics?.Compute() ?? AccuracyOnly(Confusion!.Accuracy);

    /// <summary>Computes the metrics of the baseline on the evaluated rows.</summary>
    public IReadOnlyDictionary<string, double> ComputeBaseline()
    {
        if (Confusion is null)
            return HasTrainedBaseline ? _number.ComputeBaseline() : _number.ComputeConstant();

        long[] counts = [.. Confusion.Matrix.Select(row => row.Sum())];
        var baseline = OutputBaseline.Of(trained) ?? OutputBaseline.OfClasses(counts);
        if (Metrics is ClassMetrics classes)
            return classes.Compute(baseline);

        var label = (HasTrainedBaseline ? trained!.Classes : Confusion.Labels)[
            baseline.MostFrequent
        ];
        var right = Confusion.Labels.Zip(counts).FirstOrDefault(pair => pair.First == label).Second;
        return AccuracyOnly((double)right / Examples);
    }

    /// <summary>Computes the 95% confidence intervals of the metrics, and states what they allow for.</summary>
    public (
        IReadOnlyDictionary<string, ConfidenceInterval> Intervals,
        string? Method
    ) ComputeIntervals(IReadOnlyDictionary<string, double> metrics)
    {
        if (output.Width > 1)
            return (new Dictionary<string, ConfidenceInterval>(), null);

        var estimator = new MetricIntervals(keys.ToDependence());
        var intervals = (Metrics ?? _hits).ComputeIntervals(estimator, metrics);
        return (intervals, intervals.Count > 0 ? estimator.Method : null);
    }

    /// <summary>Returns what a reader needs to interpret the metrics.</summary>
    public IEnumerable<string> Notes()
    {
        if (_unmatched.Describe("the model", Output.Name) is { } unmatched)
            yield return unmatched;
        if (_implausible is not null)
            yield return _implausible.Note;
        if (PositiveClass is { } positive)
            yield return $"Precision, recall, F1 and PR AUC refer to the positive class '{positive}'.{(_categories.Length == 2 ? " The model records none, so the rarer class of the evaluated rows is used. To choose it, import the model with --positive-class." : "")}";
        if (
            Confusion is { } confusion
            && ClassImbalance.Describe(
                Output.Name,
                confusion.Labels,
                [.. confusion.Matrix.Select(row => row.Sum())],
                "evaluated"
            )
                is { } imbalance
        )
            yield return imbalance;
        if (Output.Threshold is { } threshold)
            yield return ThresholdTuning.Describe(Output.Name, threshold);
        if (!HasTrainedBaseline)
            yield return "This model version does not store the class frequencies or the mean of its training data. The baseline is therefore computed from the evaluated rows: it always predicts their most frequent class or their mean.";
    }

    private static int[] PositiveCandidates(ScoredOutput output)
    {
        if (output.Labels is not [var first, _])
            return [1];
        if (output.PositiveClass is { } recorded)
            return [recorded == first ? 0 : 1];
        return PositiveClasses.FindByName(output.Labels) is { } named ? [named] : [0, 1];
    }

    private long CountRows(string label) =>
        Confusion!.Labels.Zip(Confusion.Matrix).First(row => row.First == label).Second.Sum();

    private static Dictionary<string, double> AccuracyOnly(double accuracy) =>
        new() { [MetricNames.Accuracy] = accuracy };

    private void Score(ScoredExample example)
    {
        if (TryAdd(example))
            keys.Add(example);
        else
            MissingGroundTruth++;
    }

    private bool TryAdd(ScoredExample example)
    {
        switch (output.Type)
        {
            case FeatureType.Number when output.Width > 1:
                if (
                    TensorText.Parse(example.Truth.ToString(), new TensorBuilder()) is not { } cell
                    || cell.Length != output.Width
                )
                    return false;
                for (var i = 0; i < cell.Length; i++)
                    _number.Add(example.Scores[i], cell[i]);
                return true;
            case FeatureType.Number:
                if (_groundTruthValues.Number(example.Truth) is not { } number)
                    return false;
                _number.Add(example.Value!.Value, number);
                return true;
            case FeatureType.Binary:
                if (_groundTruthValues.ReadBoolean(example.Truth) is not { } truth)
                    return false;
                _binary.Add(example.Scores[0], example.Label == BooleanLabels[1], truth);
                Confusion!.Add(BooleanLabels[truth ? 1 : 0], example.Label!);
                return true;
            default:
                if (_groundTruthValues.Label(example.Truth) is not { } label)
                    return false;
                label = _allClasses.MatchClass(label);
                var predicted = example.Label
                    ?? throw new InvalidInputException(
                        $"the model returned no label for the output '{output.Output.Name}', so the prediction cannot be compared with the ground truth."
                    );
                if (_classes.Count > 0 && label != predicted && !_classes.ContainsKey(label))
                    _unmatched.Add(label);
                Confusion!.Add(label, predicted);
                _hits.Add(1, label == predicted, target: true);
                if (
                    _classes.TryGetValue(label, out var right)
                    && _classes.TryGetValue(predicted, out var given)
                    && example.Scores.Length == output.Labels.Count
                )
                {
                    foreach (var category in _categories)
                        category.Add(example.Scores, [given], [right]);
                }
                return true;
        }
    }
}
