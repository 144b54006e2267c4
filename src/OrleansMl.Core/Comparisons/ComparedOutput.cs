using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Arrays;
using OrleansMl.Core.Models.Outputs;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Updates.Values;

namespace OrleansMl.Core.Comparisons;

/// <summary>A model output paired with its ground-truth column.</summary>
/// <param name="Share">The quantile level of a quantile output; otherwise null.</param>
/// <param name="Signature">The version's signature, restricted to this output.</param>
internal sealed record ComparedOutput(
    string Name,
    DatasetColumn Truth,
    double? Share,
    ModelSignature Signature
)
{
    /// <summary>The positive class of two; null: true, 1, or the last label.</summary>
    public string? PositiveClass { get; init; }

    /// <summary>The constant prediction of the version's baseline; null when it stores none.</summary>
    private PredictedValue? Baseline { get; init; }

    /// <summary>The task whose own metrics score the output, or null.</summary>
    private TableTask? Task { get; init; }

    private bool IsVector => Truth.Kind is ColumnKind.Vector or ColumnKind.Tensor;

    /// <summary>Matches a version's outputs to dataset columns by name. Empty if none match.</summary>
    /// <exception cref="InvalidInputException">An output cannot be evaluated.</exception>
    public static IReadOnlyList<ComparedOutput> Of(
        ModelVersionSnapshot version,
        IReadOnlyList<DatasetColumn> schema
    )
    {
        var signature = TrainedColumns.SignatureOf(version);
        IReadOnlyList<OutputFeatureConfig> requested =
            version.Lineage.Config is { } yaml
            && TrainingConfigParser.TryParse(yaml, out var config, out _)
                ? config.Outputs
                : [];
        if (requested.FirstOrDefault(output => output.Type is FeatureType.Tags) is { } tags)
            throw new InvalidInputException(
                $"{version.Id} has the multi-label output '{tags.Name}', which cannot be compared row by row. To promote this version without a comparison, set 'if: any' in the flow's promotion step. The promotion step's condition can still check the training metrics."
            );

        if (requested is [{ Query: { } query }] && schema.All(column => column.Name != query))
            throw new InvalidInputException(
                $"{version.Id} ranks the rows of each '{query}', but the dataset has no such column."
            );

        // A fine-tuned graph's original output may have the name of an unrelated column.
        var named = signature
            .Outputs.Where(output => !output.Auxiliary)
            .Select(output =>
                (
                    Output: output,
                    Truth: schema.FirstOrDefault(column =>
                        column.Name == (output.Column ?? output.Name)
                    )
                )
            )
            .Where(pair => pair.Truth is not null)
            .ToList();
        return
        [
            .. named.Select(pair =>
                new ComparedOutput(
                    pair.Output.Name,
                    pair.Truth!,
                    requested.FirstOrDefault(output => output.Name == pair.Output.Name)?.Loss
                        is { Kind: LossKind.Quantile } loss
                        ? loss.Share
                        : null,
                    named.Count > 1 || requested.Count > 1
                        ? WithSingleOutput(signature, pair.Output)
                        : signature
                )
                {
                    Task = TaskRegistry.Of(signature) as TableTask,
                    PositiveClass = PositiveClasses.FindRecorded(version, pair.Output.Name),
                }.WithBaseline(TrainedOutputs.Find(version, pair.Output.Name))
            ),
        ];
    }

    /// <summary>Returns the positive class that the labels in a dataset imply; null unless the output has two known classes.</summary>
    public string? InferPositiveClass(DatasetManifest dataset) =>
        Signature.ClassLabels is [_, _] classes
            ? classes[
                PositiveClasses.Choose(
                    classes,
                    PositiveClasses.Count(classes, Signature, dataset, Truth.Name)
                )
            ]
            : null;

    /// <summary>Checks whether both outputs predict the same target.</summary>
    public bool IsLike(ComparedOutput other) =>
        Truth.Name == other.Truth.Name && Share == other.Share && Task == other.Task;

    /// <summary>Extracts this output's predictions from a batch response.</summary>
    public IReadOnlyList<PredictedValue> Read(IReadOnlyList<InferenceTensor> outputs) =>
        IsVector
            ? VectorScores.Read(outputs.First(output => output.Name == Name))
            : PredictedValues.Read(
                Signature,
                [.. outputs.Where(output => Signature.Outputs.Any(own => own.Name == output.Name))]
            );

    /// <summary>Scores a prediction against the ground truth. Returns null if the ground truth is missing or the prediction is not finite.</summary>
    public ScoredPrediction? Score(PredictedValue prediction, ColumnBatch truths, int row)
    {
        if (Task is not null)
            return ScoreTask(Task, prediction, truths, row);
        if (IsVector)
            return VectorScores.Score(
                this,
                prediction,
                Baseline,
                TensorColumns.CellOf(Truth, truths, row)
            );
        if (prediction.Label is not null)
            return ReadLabel(prediction, truths, row) is { } label
                ? ScoreClass(prediction, label)
                : null;

        var groundTruth = NumberOf(truths, row);
        if (QualityCounters.Of(prediction, null, groundTruth) is not { } tally)
            return null;
        var above = groundTruth - prediction.Number;
        return new ScoredPrediction(tally, above * (above > 0 ? Share : Share - 1))
        {
            Baseline = Baseline is null ? null : QualityCounters.Of(Baseline, null, groundTruth),
        };
    }

    /// <summary>Returns a row's true class as the model spells it; null if it is missing.</summary>
    public string? ReadLabel(PredictedValue prediction, ColumnBatch truths, int row)
    {
        var label =
            CategoryText.Of(Truth, truths, row)
            ?? NumberOf(truths, row)?.ToString(CultureInfo.InvariantCulture);
        return label is null ? null : NormalizeLabel(label, prediction);
    }

    /// <summary>Reads a row's number or time; null when it is missing.</summary>
    public static double? NumberOf(ColumnBatch values, int row)
    {
        if (values.Numbers is { } numbers)
            return double.IsNaN(numbers[row]) ? null : numbers[row];
        return values.Missing?[row] == true ? null : values.Integers?[row];
    }

    private ScoredPrediction? ScoreTask(
        TableTask task,
        PredictedValue prediction,
        ColumnBatch truths,
        int row
    )
    {
        if (Truth.Kind is not (ColumnKind.Number or ColumnKind.Integer or ColumnKind.Boolean))
            throw new InvalidInputException(
                $"Expected numbers or booleans in the ground-truth column '{Truth.Name}', got {DatasetSchemas.Describe(Truth)}."
            );

        var target =
            truths.Booleans is { } flags && truths.Missing?[row] is not true
                ? Convert.ToDouble(flags[row])
                : NumberOf(truths, row);
        return (prediction.Number, target) is ({ } score, { } known)
            ? new ScoredPrediction(QualityCounters.Empty)
            {
                Task = new(task, (float)score, (float)known),
            }
            : null;
    }

    private ScoredPrediction ScoreClass(PredictedValue prediction, string groundTruth) =>
        new(QualityCounters.Of(prediction, groundTruth, null)!)
        {
            Baseline = Baseline is null ? null : QualityCounters.Of(Baseline, groundTruth, null),
            UnknownLabel = IsUnknown(groundTruth, prediction) ? groundTruth : null,
            Outcome = ClassOutcome.Of(
                prediction,
                groundTruth,
                PositiveClass is null ? null : ClassSpelling.Match(prediction, PositiveClass)
            ),
        };

    /// <summary>Checks whether a label is none of the model's classes; false if the classes are not known.</summary>
    private bool IsUnknown(string label, PredictedValue prediction) =>
        prediction.Probabilities is { Count: < PredictedValue.MaxClasses } probabilities
            ? !probabilities.ContainsKey(label)
            : Signature.ClassLabels.Contains(prediction.Label!)
                && !Signature.ClassLabels.Contains(label);

    private ComparedOutput WithBaseline(OutputSummary? trained)
    {
        if (OutputBaseline.Of(trained) is not { } baseline)
            return this;
        if (trained!.Classes.Count == 0)
            return this with
            {
                Baseline = new PredictedValue
                {
                    Number = baseline.Mean,
                    Vector = baseline.Means.ToArray(),
                },
            };

        var frequencies = trained
            .Classes.Index()
            .ToDictionary(c => c.Item, c => baseline.ShareOf(c.Index));
        return this with
        {
            Baseline = new PredictedValue
            {
                Label = trained.Classes[baseline.MostFrequent],
                Confidence = baseline.ShareOf(baseline.MostFrequent),
                Probabilities = frequencies,
                Squares = frequencies.Values.Sum(frequency => frequency * frequency),
            },
        };
    }

    private static ModelSignature WithSingleOutput(ModelSignature signature, TensorSignature output)
    {
        var found = ModelOutputs.Find(signature, output.Name);
        // The signature lists the classes of one category only, and the probabilities of the others cannot be named.
        var hasClasses = found is { Kind: OutputKind.Category, Classes.Count: > 0 };
        var keepsProbabilities =
            found is { IsLabeled: true }
            && found.Name == output.Name
            && (hasClasses || found.Kind is OutputKind.Binary);
        return signature with
        {
            Outputs = keepsProbabilities ? [output, found!.Probabilities!] : [output],
            ClassLabels = hasClasses ? found!.Classes : [],
            Task = output.Datatype.StartsWith("FP", StringComparison.Ordinal)
                ? "regression"
                : "classification",
        };
    }

    /// <summary>Returns a true label as the model spells it: the classes may have been renamed at import, or be other words for true and false.</summary>
    private string NormalizeLabel(string label, PredictedValue prediction)
    {
        if (Signature.ClassLabels.Contains(label))
            return label;
        if (
            Truth.Kind is ColumnKind.Boolean
            && prediction is { Probabilities: null, Label: { } predicted }
            && BooleanText.Read(predicted) is { } value
            && label == CategoryText.Of(Truth, value)
        )
            return predicted;

        var renamed = Signature.LabelOf(label);
        return ClassSpelling.Match(
            prediction,
            ClassSpelling.Find(Signature.ClassLabels, renamed) ?? renamed
        );
    }
}
