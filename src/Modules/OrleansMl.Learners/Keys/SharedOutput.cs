using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Models.Outputs;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Updates.Values;

namespace OrleansMl.Learners.Keys;

/// <summary>The output of a shared model that keys correct: a number, or the probability of one of two classes.</summary>
internal sealed class SharedOutput
{
    private readonly IReadOnlyList<string> _classes = [];
    private readonly IReadOnlyList<string> _labelValues = [];
    private readonly string? _label;
    private readonly int _positive = 1;
    private readonly double _threshold = 0.5;

    /// <param name="target">Chooses among several outputs.</param>
    /// <exception cref="InvalidInputException">The version predicts anything else.</exception>
    public SharedOutput(ModelVersionId version, ModelSignature signature, string? target)
    {
        var output = Choose(signature, target);
        if (
            output is null
            || !TaskRegistry.Of(signature).Supports(TaskCapability.Corrections)
            || signature.Objective is not null
        )
            throw Unsupported(
                version,
                output is null
                    ? "several outputs, of which 'target' names none"
                    : $"the task '{signature.Objective ?? TaskRegistry.Of(signature).Key}'"
            );

        Column = output.Column ?? output.Name;
        IsFirst =
            ModelOutputs
                .Describe(signature)
                .FirstOrDefault(each => each.Kind is not OutputKind.Auxiliary)
                ?.Name == output.Name;
        var isNumber = output.Datatype.StartsWith("FP", StringComparison.Ordinal);
        if (
            isNumber
            && (
                signature.ClassLabels.Count == 0
                || signature.Task == "regression"
                || signature.Outputs.Any(other => ScoredBy(signature, other) is not null)
            )
        )
        {
            Name = output.Shape.Skip(1).Any(length => length > 1)
                ? throw Unsupported(version, "several numbers per row")
                : output.Name;
            return;
        }

        _classes =
            output.Datatype == "BOOL" && signature.ClassLabels.Count != 2
                ? ["false", "true"]
                : signature.ClassLabels;
        if (_classes.Count != 2)
            throw Unsupported(version, $"{_classes.Count} named classes");

        Name = isNumber
            ? output.Name
            : ScoredBy(signature, output)
                ?? throw Unsupported(version, "a class without probabilities");
        _label = isNumber ? null : output.Name;
        _labelValues = signature.ClassValues is { Count: 2 } values ? values : _classes;
        _positive = output.Threshold?.PositiveIndex
            ?? (signature.PositiveClass == _classes[0] ? 0 : 1);
        _threshold = output.Threshold?.Value ?? _threshold;
    }

    /// <summary>The name of the tensor with the number or the probabilities.</summary>
    public string Name { get; }

    /// <summary>The column that the model predicts.</summary>
    public string Column { get; }

    /// <summary>Whether this is the model's first output, which quality monitoring measures.</summary>
    public bool IsFirst { get; }

    public LearnerMetric Metric => LearnerMetric.Of(IsBinary);

    public bool IsBinary => _classes.Count == 2;

    public string Positive => _classes[_positive];

    public string Negative => _classes[1 - _positive];

    /// <summary>The negative and the positive class; null for a number.</summary>
    public string[]? Classes => IsBinary ? [Negative, Positive] : null;

    /// <summary>Whether the output has these <see cref="Classes"/>, in either order.</summary>
    public bool Predicts(string[]? classes) =>
        classes is null
            ? !IsBinary
            : IsBinary && ParseClass(classes[0]) + ParseClass(classes[1]) is 1;

    /// <summary>Whether the output has these <see cref="Classes"/> in the other order.</summary>
    public bool Flips(string[]? classes) => classes is not null && ParseClass(classes[0]) is 1;

    /// <param name="isLog">Whether the keys correct the logarithm of a number.</param>
    public Link LinkOf(bool isLog) =>
        IsBinary ? Link.Logit
        : isLog ? Link.Log
        : Link.Identity;

    public string? LabelOf(double probability) =>
        !IsBinary ? null
        : probability > _threshold ? Positive
        : Negative;

    /// <summary>Returns 1 for the positive class, 0 for the negative one, and null for any other text.</summary>
    public double? ParseClass(string text)
    {
        if (text == Positive || text == Negative)
            return text == Positive ? 1 : 0;

        return
            BooleanText.Read(text) is { } given
            && BooleanText.Read(Positive) is { } positive
            && BooleanText.Read(Negative) == !positive
            ? (given == positive ? 1 : 0)
            : null;
    }

    /// <summary>Returns each row's number or probability.</summary>
    /// <exception cref="InvalidInputException">A value is not finite, or not a probability.</exception>
    public double[] Read(IReadOnlyList<InferenceTensor> outputs, int rows)
    {
        var tensor = outputs.First(output => output.Name == Name);
        var width = TensorElement.Elements(tensor) / rows;
        if (width != 1 && !(IsBinary && width == 2))
            throw new InvalidInputException(
                $"The output '{Name}' has {width} values per row: expected one number or two probabilities."
            );

        var values = new double[rows];
        for (var row = 0; row < rows; row++)
        {
            var value = TensorElement.Number(
                tensor.Datatype,
                tensor.Data.Span,
                width == 1 ? row : (2 * row) + _positive
            );
            if (IsBinary ? value is not (>= -1e-5 and <= 1 + 1e-5) : !(Math.Abs(value) <= 1e18))
                throw new InvalidInputException(
                    $"The shared model's output '{Name}' is {value}: expected {(IsBinary ? "a probability" : "a number between -1e18 and 1e18")}."
                );

            values[row] = width == 1 && _positive == 0 ? 1 - value : value;
        }
        return values;
    }

    /// <summary>Scores a number or probability against an event's value, as monitoring scores a prediction against its outcome.</summary>
    public ScoredRow? Score(double value, double actual) =>
        IsBinary
            ? Metric.Evaluator.Score(
                PredictedValues.Class([1 - value, value], [Negative, Positive], LabelOf(value)),
                new(actual > 0 ? Positive : Negative, Number: null)
            )
            : Metric.Evaluator.Score(new() { Number = value }, new(Label: null, actual));

    /// <summary>Returns the outputs with other numbers or probabilities, and with the classes that follow from them.</summary>
    public InferenceTensor[] Replace(IReadOnlyList<InferenceTensor> outputs, double[] values) =>
        [
            .. outputs.Select(tensor =>
                tensor.Name == Name ? tensor with { Data = WriteValues(tensor, values) }
                : tensor.Name == _label ? tensor with { Data = WriteLabels(tensor, values) }
                : tensor
            ),
        ];

    private byte[] WriteValues(InferenceTensor tensor, double[] values)
    {
        var count = TensorElement.Elements(tensor);
        var width = count / values.Length;
        var data = new byte[tensor.Data.Length];
        var size = data.Length / count;
        for (var i = 0; i < count; i++)
        {
            // A single probability is that of the second class.
            var isPositive = (width == 1 ? 1 : i % 2) == _positive;
            var value = values[i / width];
            TensorValues.Write(
                tensor.Datatype,
                data.AsSpan(i * size, size),
                isPositive ? value : 1 - value,
                whole: 0
            );
        }
        return data;
    }

    private byte[] WriteLabels(InferenceTensor tensor, double[] probabilities)
    {
        var classes = Array.ConvertAll(probabilities, probability =>
            probability > _threshold ? _positive : 1 - _positive
        );
        if (tensor.Datatype == "BYTES")
            return TensorValues.OfTexts(classes.Select(index => _labelValues[index]));

        var data = new byte[tensor.Data.Length];
        var size = data.Length / classes.Length;
        foreach (var (row, index) in classes.Index())
        {
            var value =
                tensor.Datatype != "BOOL"
                && long.TryParse(_labelValues[index], CultureInfo.InvariantCulture, out var own)
                    ? own
                    : index;
            TensorValues.Write(tensor.Datatype, data.AsSpan(row * size, size), value, value);
        }
        return data;
    }

    private static TensorSignature? Choose(ModelSignature signature, string? target)
    {
        var scores = signature.Outputs.Select(output => ScoredBy(signature, output)).ToHashSet();
        var candidates = signature
            .Outputs.Where(output => !output.Auxiliary && !scores.Contains(output.Name))
            .ToList();
        return candidates is [var only]
            ? only
            : candidates.Find(output =>
                output.Name == signature.LabelOutput || (output.Column ?? output.Name) == target
            );
    }

    private static string? ScoredBy(ModelSignature signature, TensorSignature output) =>
        output.Name == signature.LabelOutput
            ? signature.ProbabilitiesOutput
            : signature
                .Outputs.FirstOrDefault(other =>
                    other.Name == $"{output.Name}_probability"
                    || other.Name == $"{output.Name}_probabilities"
                )
                ?.Name;

    private static InvalidInputException Unsupported(ModelVersionId version, string found) =>
        new($"model: expected a regression or a binary classifier, but {version} has {found}.");
}
