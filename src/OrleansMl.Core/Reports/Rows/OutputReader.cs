using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Models.Outputs;
using OrleansMl.Core.Numerics;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Updates.Values;

namespace OrleansMl.Core.Reports.Rows;

/// <summary>Converts a model's output tensors, and the labels of rows, to class indices or numbers.</summary>
internal sealed class OutputReader
{
    private const double SumTolerance = 1e-3;

    private readonly ModelSignature _signature;
    private readonly DatasetColumn _groundTruth;
    private readonly string? _label;
    private readonly string? _scores;
    private readonly List<string> _classes = [];
    private readonly Dictionary<string, int> _indices = [];
    private bool? _areLogits;

    /// <exception cref="InvalidInputException">The model returns neither classes nor one number per row, or not what the labels are.</exception>
    public OutputReader(ModelVersionSnapshot version, ReportTarget target)
    {
        _signature = version.Signature;
        _groundTruth = target.Truth;
        (_label, _scores, var classes) = version.Lineage.Config is null
            ? FindImported(version, target)
            : FindTrained(version, target.Output);
        if (version.Lineage.Config is not null && _label is not null && classes.Count == 0)
            throw new InvalidInputException(
                $"label: {version.Id} does not record the classes of its output '{target.Output}'. Create the report for the model's first categorical output instead, or train the model again."
            );

        foreach (var name in classes)
            IndexOf(name);

        ModelClassCount = _classes.Count;
        IsClassification = _label is not null || ModelClassCount > 0;
        if (!IsClassification && _groundTruth.Kind is ColumnKind.Text)
            throw new InvalidInputException(
                $"{version.Id} predicts numbers, but the column '{_groundTruth.Name}' holds strings. Choose another column with --label. If the model is a classifier, import it with its class names (oml model import --labels)."
            );
    }

    /// <summary>The model's classes, then the other labels that were read so far.</summary>
    public IReadOnlyList<string> Classes => _classes;

    /// <summary>The number of classes that the model declares; 0 for a regression, or a classifier that declares none.</summary>
    public int ModelClassCount { get; }

    /// <summary>Whether the model predicts classes.</summary>
    public bool IsClassification { get; }

    /// <summary>Whether the scores were not probabilities, and were converted as logits.</summary>
    public bool ConvertsLogits => _areLogits == true;

    /// <summary>The outputs to request from the model.</summary>
    public IReadOnlyList<string> Outputs => [.. new[] { _label, _scores }.OfType<string>()];

    /// <summary>The output with the class scores or the predicted number; null if the model returns only classes.</summary>
    public string? Scores => _scores;

    /// <summary>Returns a row's ground truth; NaN if it is missing.</summary>
    public double ReadGroundTruth(ColumnBatch column, int row)
    {
        if (!IsClassification)
        {
            var flag = column.Missing?[row] == true ? null : column.Booleans?[row];
            return flag is { } value
                ? Convert.ToDouble(value)
                : ComparedOutput.NumberOf(column, row) ?? double.NaN;
        }

        var text = CategoryText.Of(_groundTruth, column, row)
            ?? ComparedOutput.NumberOf(column, row)?.ToString(CultureInfo.InvariantCulture);
        return text is null ? double.NaN : IndexOfLabel(text);
    }

    /// <summary>Removes the labels that are not classes of the model. No row may refer to them afterwards.</summary>
    public void ForgetOtherLabels()
    {
        _classes.RemoveRange(ModelClassCount, _classes.Count - ModelClassCount);
        foreach (var (label, _) in _indices.Where(pair => pair.Value >= ModelClassCount).ToList())
            _indices.Remove(label);
    }

    /// <summary>Reads the predictions of a batch.</summary>
    public ReportPredictions Read(IReadOnlyList<InferenceTensor> outputs)
    {
        var scores = outputs.FirstOrDefault(output => output.Name == _scores);
        var numbers = scores is null ? null : ReadNumbers(scores);
        if (!IsClassification)
            return new(numbers!, null, 0);

        var labels = outputs.FirstOrDefault(output => output.Name == _label) is { } tensor
            ? ReadLabels(tensor)
            : null;
        if (numbers is null)
            return new(labels!, null, _classes.Count);

        var probabilities = ToProbabilities(numbers, TensorElement.Rows(scores!));
        return new(
            labels
                ??
                [
                    .. probabilities
                        .Chunk(_classes.Count)
                        .Select(row => (double)Array.IndexOf(row, row.Max())),
                ],
            probabilities,
            _classes.Count
        );
    }

    private static (string? Label, string? Scores, IReadOnlyList<string> Classes) FindTrained(
        ModelVersionSnapshot version,
        string output
    ) =>
        ModelOutputs.Find(version.Signature, output) switch
        {
            { Kind: OutputKind.Binary, IsLabeled: true, Probabilities.Name: var scores } binary => (
                binary.Name,
                scores,
                ["false", "true"]
            ),
            { IsLabeled: true, Probabilities.Name: var scores } category => (
                category.Name,
                scores,
                TrainedOutputs.ClassesOf(version, scores)
            ),
            _ => (null, output, []),
        };

    private (string? Label, string? Scores, IReadOnlyList<string> Classes) FindImported(
        ModelVersionSnapshot version,
        ReportTarget target
    )
    {
        var outputs = _signature.Outputs;
        var classes = _signature.ClassLabels;
        if (_signature.LabelOutput is { } label)
            return (label, classes.Count > 0 ? _signature.ProbabilitiesOutput : null, classes);

        // A model that was exported here and imported again keeps the names of its outputs.
        if (FindTrained(version, target.Output) is { Label: not null, Classes.Count: > 0 } exported)
            return exported;

        var floats = outputs
            .Where(output => output.Datatype.StartsWith("FP", StringComparison.Ordinal))
            .OrderByDescending(output => output.Name == target.Output)
            .ToList();
        if (_signature.Task != "regression")
        {
            if (
                floats.Find(output =>
                    WidthOf(output) == classes.Count || (classes.Count == 2 && WidthOf(output) == 1)
                )
                    is { } scores
                && classes.Count > 1
            )
                return (null, scores.Name, classes);
            if (
                outputs.FirstOrDefault(output =>
                    !floats.Contains(output) && WidthOf(output) == 1
                ) is
                { } predicted
            )
                return (predicted.Name, null, classes);
        }

        return floats.Find(output => WidthOf(output) == 1) is { } number
            ? (null, number.Name, [])
            : throw new InvalidInputException(
                "The model returns neither a class nor one number per row. If the model returns one score per class, import the model again with its class names: oml model import MODEL FILE --labels A,B,…"
            );

        static long WidthOf(TensorSignature output) =>
            output.Shape.Skip(1).Aggregate(1L, (product, length) => product * length);
    }

    private static double[] ReadNumbers(InferenceTensor tensor)
    {
        var numbers = new double[TensorElement.Elements(tensor)];
        var data = tensor.Data.Span;
        for (var i = 0; i < numbers.Length; i++)
            numbers[i] = TensorElement.Number(tensor.Datatype, data, i);
        return numbers;
    }

    private double[] ReadLabels(InferenceTensor tensor)
    {
        var labels = new double[TensorElement.Rows(tensor)];
        var data = tensor.Data.Span;
        var offset = 0;
        for (var row = 0; row < labels.Length; row++)
            labels[row] = IndexOfLabel(
                _signature.LabelOf(
                    TensorElement.Category(tensor.Datatype, data, row, ref offset) ?? ""
                )
            );
        return labels;
    }

    private double[] ToProbabilities(double[] scores, int rows)
    {
        var width = scores.Length / rows;
        if (width != ModelClassCount && (width, ModelClassCount) != (1, 2))
            throw new InvalidInputException(
                $"The output '{_scores}' has {width} scores per row, but the model declares {ModelClassCount} classes."
            );

        // Decided once, so that all batches are read alike.
        _areLogits ??=
            scores.Any(score => score is < -SumTolerance or > 1 + SumTolerance)
            || (
                width > 1 && scores.Chunk(width).Any(row => Math.Abs(row.Sum() - 1) > SumTolerance)
            );
        var probabilities = new double[rows * _classes.Count];
        for (var row = 0; row < rows; row++)
        {
            var target = probabilities.AsSpan(row * _classes.Count, ModelClassCount);
            scores.AsSpan(row * width, width).CopyTo(target[^width..]);
            if (ConvertsLogits)
                Logits.Softmax(target);
            else if (width == 1)
                target[0] = 1 - target[1];
        }
        return probabilities;
    }

    /// <summary>Finds the class of a label that may be spelled differently: by its value before a renaming, as a boolean, or as 1.0.</summary>
    private int IndexOfLabel(string label)
    {
        if (_indices.TryGetValue(label, out var index))
            return index;

        index = Vocabulary
            .Of([.. _classes.Take(ModelClassCount)])
            .IndexOf(_signature.LabelOf(label));
        if (index < 0 && ModelClassCount == 2 && ReadFlag(label) is { } flag)
            index = _classes.FindIndex(0, 2, name => ReadFlag(name) == flag);
        if (index < 0 && ReadNumber(label) is { } number)
            index = _classes.FindIndex(name => ReadNumber(name) == number);
        if (index < 0)
            return IndexOf(label);
        _indices[label] = index;
        return index;

        static decimal? ReadNumber(string text) =>
            decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var value)
                ? value
                : null;
    }

    private bool? ReadFlag(string text)
    {
        if (_groundTruth.TruthWords is [var no, var yes] && (text == no || text == yes))
            return text == yes;
        return text is "0" or "1" ? text == "1" : BooleanText.Read(text);
    }

    private int IndexOf(string label)
    {
        _classes.Add(label);
        _indices[label] = _classes.Count - 1;
        return _classes.Count - 1;
    }
}
