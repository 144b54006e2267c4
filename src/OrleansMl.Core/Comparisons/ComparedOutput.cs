using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Arrays;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Models.Outputs;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Objectives;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Core.Training.Tasks.Classification;
using OrleansMl.Core.Training.Tasks.Regression;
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
    private const int MaxQuoted = 60;

    private static readonly ClassificationEvaluator Classification = new();

    /// <summary>The positive class of two; null: true, 1, or the last label.</summary>
    public string? PositiveClass { get; init; }

    /// <summary>The column of sample weights that the output was trained with; null for equal weights.</summary>
    public string? SampleWeight { get; init; }

    /// <summary>The constant prediction of the version's baseline; null when it stores none.</summary>
    private PredictedValue? Baseline { get; init; }

    /// <summary>How the rows are scored together; null if each row is scored alone.</summary>
    public RowContext? Context { get; init; }

    /// <summary>The evaluator of a named task or a multi-label output; null: the prediction's kind selects one.</summary>
    public TaskEvaluator? Evaluator { get; init; }

    /// <summary>Whether the output predicts one number.</summary>
    public bool IsRegression =>
        Evaluator is null
        && !IsVector
        && Signature is { Task: "regression" or "unknown", ClassLabels: [] };

    private RegressionEvaluator Regression { get; } = new(Share);

    private bool IsVector => Truth.Kind is ColumnKind.Vector or ColumnKind.Tensor;

    /// <summary>Matches a version's outputs to dataset columns by name. Empty if none match.</summary>
    /// <exception cref="InvalidInputException">An output cannot be evaluated.</exception>
    public static IReadOnlyList<ComparedOutput> Of(
        ModelVersionSnapshot version,
        IReadOnlyList<DatasetColumn> schema
    )
    {
        var signature = TrainedColumns.SignatureOf(version);
        var requested = TrainedVersion.Of(version).Outputs;
        var task = TaskRegistry.Of(signature);

        var context = task.FindRowContext(signature, requested.ElementAtOrDefault(0));
        if (requested is [{ Query: { } query }] && schema.All(column => column.Name != query))
            throw new InvalidInputException(
                $"{version.Id} ranks the rows of each '{query}', but the dataset has no such column."
            );
        if (
            context?.Columns.Except(schema.Select(column => column.Name)).FirstOrDefault() is
            { } missing
        )
            throw new InvalidInputException(
                $"{version.Id} needs the column '{missing}' to score a row, but the dataset has no such column."
            );

        // A fine-tuned graph's original output may have the name of an unrelated column.
        var named = signature
            .Outputs.Where(output => output is { Auxiliary: false, Tag: null })
            .Select(output =>
                (
                    Output: output,
                    Truth: schema.FirstOrDefault(column =>
                        column.Name
                        == (
                            output.Column
                            ?? requested
                                .FirstOrDefault(each => task.IsNamed && each.Name == output.Name)
                                ?.Column
                            ?? output.Name
                        )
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
                    !task.IsNamed && (named.Count > 1 || requested.Count > 1)
                        ? WithSingleOutput(signature, pair.Output)
                        : signature
                )
                {
                    Evaluator = task is { IsNamed: true, Windows: null }
                        ? task.CreateEvaluator(signature)
                        : null,
                    Context = context,
                    SampleWeight = requested
                        .FirstOrDefault(output => output.Name == pair.Output.Name)
                        ?.SampleWeight,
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
        Truth.Name == other.Truth.Name
        && Share == other.Share
        && Evaluator?.GetType() == other.Evaluator?.GetType();

    /// <summary>Extracts this output's predictions from a batch response.</summary>
    public IReadOnlyList<PredictedValue> Read(IReadOnlyList<InferenceTensor> outputs) =>
        Evaluator is not null ? Evaluator.Decode(outputs)
        : IsVector ? ReadVectors(outputs.First(output => output.Name == Name))
        : PredictedValues.Read(
            Signature,
            [.. outputs.Where(output => Signature.Outputs.Any(own => own.Name == output.Name))]
        );

    /// <summary>Scores a prediction against the ground truth. Returns null if the ground truth is missing or the prediction is not finite.</summary>
    public ScoredPrediction? Score(PredictedValue prediction, ColumnBatch truths, int row)
    {
        if (Evaluator is not null)
            return ScoreTask(Evaluator, prediction, truths, row);
        if (prediction.Label is not null)
            return ReadLabel(prediction, truths, row) is { } label
                ? ScoreClass(prediction, label)
                : null;

        var truth = IsVector
            ? ReadVector(prediction, truths, row)
            : new GroundTruth(null, NumberOf(truths, row));
        return Score(Regression, prediction, truth);
    }

    /// <summary>Returns whether a row's ground truth is present.</summary>
    public bool HasTruth(ColumnBatch truths, int row) =>
        IsVector
            ? TensorColumns.CellOf(Truth, truths, row) is not null
            : TextOf(Truth, truths, row) is not null;

    /// <summary>Returns a row's true class as the model spells it; null if it is missing.</summary>
    public string? ReadLabel(PredictedValue prediction, ColumnBatch truths, int row)
    {
        var label = TextOf(Truth, truths, row);
        return label is null ? null : NormalizeLabel(label, prediction);
    }

    /// <summary>Reads a row's value as text; null when it is missing.</summary>
    public static string? TextOf(DatasetColumn? column, ColumnBatch values, int row) =>
        CategoryText.Of(column, values, row)
        ?? NumberOf(values, row)?.ToString(CultureInfo.InvariantCulture);

    /// <summary>Reads a row's number or time; null when it is missing.</summary>
    public static double? NumberOf(ColumnBatch values, int row)
    {
        if (values.Numbers is { } numbers)
            return double.IsNaN(numbers[row]) ? null : numbers[row];
        return values.Missing?[row] == true ? null : values.Integers?[row];
    }

    private static PredictedValue[] ReadVectors(InferenceTensor output)
    {
        var values = TensorValues.Numbers(output);
        var rows = (int)output.Shape[0];
        var width = values.Length / Math.Max(1, rows);
        return
        [
            .. Enumerable
                .Range(0, rows)
                .Select(row => new PredictedValue { Vector = values.AsMemory(row * width, width) }),
        ];
    }

    private GroundTruth ReadVector(PredictedValue prediction, ColumnBatch truths, int row)
    {
        if (TensorColumns.CellOf(Truth, truths, row) is not { } cell)
            return default;

        var shape = Signature.Outputs.First(tensor => tensor.Name == Name).Shape;
        if (
            cell.Length != prediction.Vector.Length
            || RowShapes.Fit([.. shape.Skip(1)], cell.Shape) is null
        )
            throw new InvalidInputException(
                $"The output '{Name}' has {prediction.Vector.Length} values of the shape [{string.Join(", ", shape.Skip(1))}] per row, but '{Truth.Name}' has the shape [{string.Join(", ", cell.Shape)}]."
            );
        return new()
        {
            Vector = Enumerable.Range(0, cell.Length).Select(double (i) => cell[i]).ToArray(),
        };
    }

    private ScoredPrediction? Score(
        TaskEvaluator evaluator,
        PredictedValue prediction,
        GroundTruth truth
    ) =>
        evaluator.Score(prediction, truth) is { } scored
            ? new(evaluator, scored)
            {
                Baseline = Baseline is null ? null : evaluator.Score(Baseline, truth),
            }
            : null;

    private ScoredPrediction? ScoreTask(
        TaskEvaluator evaluator,
        PredictedValue prediction,
        ColumnBatch truths,
        int row
    )
    {
        if (TaskValues.Of(truths, row) is not { } text)
            return null;

        var truth = new GroundTruth(text, null);
        return evaluator.Accepts(truth)
            ? Score(evaluator, prediction, truth)
            : throw new InvalidInputException(
                $"The ground-truth column '{Truth.Name}': expected {evaluator.ExpectedTruth}, got '{(text.Length > MaxQuoted ? $"{text[..MaxQuoted]}…" : text)}'."
            );
    }

    private ScoredPrediction ScoreClass(PredictedValue prediction, string groundTruth) =>
        Score(Classification, prediction, new GroundTruth(groundTruth, null))!.Value with
        {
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
                    Vector = !IsVector
                        ? default
                        : baseline.Means.DefaultIfEmpty(baseline.Mean).ToArray(),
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
