using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.Json;
using OrleansMl.Client.Rows;
using OrleansMl.Client.Serving;
using OrleansMl.Client.Serving.Typed;
using OrleansMl.Client.Typed.Tasks;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Explanations;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Updates.Values;
using static System.FormattableString;

namespace OrleansMl.Client.Typed;

/// <summary>Reads predictions from one version's outputs.</summary>
internal sealed class LabelReader<TLabel>
{
    private static readonly Type Type = Nullable.GetUnderlyingType(typeof(TLabel))
        ?? typeof(TLabel);
    private static readonly ColumnKind? Kind = RowMember.KindOf(Type);

    private readonly ModelSignature _signature;
    private readonly string _model;
    private readonly string? _value;
    private readonly string? _scores;
    private readonly bool _hasThreshold;
    private readonly string[] _names = [];
    private readonly TLabel[] _classes = [];

    /// <exception cref="InvalidInputException">The version does not predict such a label.</exception>
    public LabelReader(ModelDescription model, RowMember? label)
    {
        _model = Invariant($"'{model.Model}@{model.Version}'");
        _signature = model.Signature
            ?? throw new InvalidInputException(
                $"The model {_model} was described without its signature."
            );

        var output = FindOutput(label);
        var column = output.Column ?? output.Name;
        LabelName = label?.HasColumn(column) is true ? column : label?.Column;
        _hasThreshold = _signature.Outputs.Any(each => each.Threshold is not null);
        var isLabel = output.Datatype is "BYTES" or "BOOL" or "INT64" or "INT32";
        if (!isLabel && (_signature.ClassLabels.Count == 0 || _signature.Task == "regression"))
        {
            _value = output.Name;
            if (
                Kind is not (ColumnKind.Number or ColumnKind.Integer)
                || output.Shape.Skip(1).Any(length => length > 1)
            )
                throw new InvalidInputException(
                    $"The model {_model} predicts the numbers {ModelText.Of(output)}, which do not match a label of type {Type.Name}. If the model is a classifier, import it with its class labels."
                );
            return;
        }

        _value = isLabel ? output.Name : null;
        _scores = !isLabel
            ? output.Name
            : _signature.ProbabilitiesOutput
                ?? _signature
                    .Outputs.FirstOrDefault(other =>
                        other.Name == $"{output.Name}_probability"
                        || other.Name == $"{output.Name}_probabilities"
                    )
                    ?.Name;

        // A signature has one list of classes, which belongs to its first category.
        var first = _signature.Outputs.FirstOrDefault(other =>
            other.Name.EndsWith("_probabilities", StringComparison.Ordinal)
        );
        if (first is null || first.Name == _scores)
            _names = [.. _signature.ClassLabels];
        if (output.Datatype == "BOOL" && _names.Length != 2)
            _names = ["false", "true"];
        _classes = Array.ConvertAll(_names, ParseClass);
    }

    /// <summary>The label that reports name, as the version spells it; null if the caller has named none.</summary>
    public string? LabelName { get; }

    public bool IsRegression =>
        _scores is null
        && _signature
            .Outputs.First(output => output.Name == _value)
            .Datatype.StartsWith("FP", StringComparison.Ordinal);

    public Prediction<TLabel>[] Read(
        InferenceResponse response,
        int rows,
        RowNotes notes,
        Calibration? calibration = null
    )
    {
        var values = Find(response, _value);
        var scores = _classes.Length == 0 ? null : Find(response, _scores);
        var texts = values?.Datatype == "BYTES" ? values.AsText() : null;
        var numbers =
            _signature.Objective is TaskTypes.Anomaly ? Find(response, $"{_value}_score")
            : values?.Datatype is "FP16" or "FP32" or "FP64" ? values
            : null;
        var width = scores is null ? 0 : CountScores(scores) / rows;
        var id = response.PredictionId?.ToString();

        var predictions = new Prediction<TLabel>[rows];
        for (var row = 0; row < rows; row++)
        {
            var probabilities = scores is null ? [] : ReadProbabilities(scores, row, width);
            if (Kind is ColumnKind.Integer && _signature.Objective is TaskTypes.Ranking)
                notes.Add(
                    row,
                    "ranking",
                    $"The model {_model} is a ranking, and Value is rounded. Order the candidates by Score."
                );
            var (value, index) = ReadValue(values, texts, row, probabilities, notes);
            var areProbabilities = index >= 0 && AreProbabilities(probabilities);
            if (areProbabilities && calibration is { Offsets: not null })
            {
                probabilities = calibration.Apply(_names, probabilities);

                // A threshold was tuned on the model's own probabilities, and stands for costs that the likeliest class would ignore.
                if (!_hasThreshold)
                {
                    index = Array.IndexOf(probabilities, probabilities.Max());
                    value = _classes[index];
                }
            }

            double? score = numbers is null ? null : Number(numbers, row);
            var interval = score is { } number ? calibration?.IntervalOf(number) : null;
            predictions[row] = new Prediction<TLabel>
            {
                Value = value,
                Probability = areProbabilities ? probabilities[index] : null,
                Version = response.Version,
                Id = PredictionIds.Format(id, row),
                Score = score,
                Lower = interval?.Lower,
                Upper = interval?.Upper,
                Notes = notes.Of(row),
                Classes = _classes,
                Probabilities = areProbabilities ? probabilities : Array.Empty<double>(),
            };
        }
        return predictions;
    }

    /// <summary>Converts a stored prediction, which may be another version's.</summary>
    public Prediction<TLabel> Read(ServedValue served)
    {
        if (served.Label is not { } name)
            return new()
            {
                Value = ToLabel(served.Number ?? double.NaN, 0, new()),
                Score = served.Number,
                Lower = served.Lower,
                Upper = served.Upper,
            };

        var classes = served
            .Probabilities?.OrderBy(each => Array.IndexOf(_names, each.Key))
            .ToList()
            ?? [];
        return new()
        {
            Value = ParseClass(name),
            Probability = served.Probabilities?.GetValueOrDefault(name),
            Classes = classes.Select(each => ParseClass(each.Key)).ToArray(),
            Probabilities = classes.Select(each => each.Value).ToArray(),
        };
    }

    // An imported classifier's scores may be logits or margins.
    private static bool AreProbabilities(double[] scores)
    {
        var sum = 0.0;
        foreach (var score in scores)
            sum += score < 0 ? double.NaN : score;
        return Math.Abs(sum - 1) < 1e-2;
    }

    private static InferenceTensor? Find(InferenceResponse response, string? name)
    {
        for (var i = 0; name is not null && i < response.Outputs.Count; i++)
        {
            if (response.Outputs[i].Name == name)
                return response.Outputs[i];
        }
        return null;
    }

    private static int CountScores(InferenceTensor scores)
    {
        var count = 1L;
        for (var i = 0; i < scores.Shape.Count; i++)
            count *= scores.Shape[i];
        return (int)count;
    }

    private static double Number(InferenceTensor tensor, int index) =>
        tensor.Datatype switch
        {
            "FP32" => MemoryMarshal.Cast<byte, float>(tensor.Data.Span)[index],
            "FP64" => MemoryMarshal.Cast<byte, double>(tensor.Data.Span)[index],
            "FP16" => (double)MemoryMarshal.Cast<byte, Half>(tensor.Data.Span)[index],
            _ => throw new InvalidInputException(
                $"The output '{tensor.Name}' has the datatype {tensor.Datatype}, which a prediction cannot hold."
            ),
        };

    private TensorSignature FindOutput(RowMember? label)
    {
        var outputs = _signature.Outputs;
        if (label is null && _signature.Objective is TaskTypes.Anomaly)
            return outputs[0];

        List<TensorSignature> candidates =
        [
            .. outputs.Where(output =>
                !output.Auxiliary
                && !outputs.Any(other =>
                    output.Name == $"{other.Name}_probability"
                    || output.Name == $"{other.Name}_probabilities"
                )
            ),
        ];
        return outputs.FirstOrDefault(output => output.Name == _signature.LabelOutput)
            ?? (label is null ? null : FindOutputOf(label, candidates))
            ?? (
                candidates is [var only]
                && (label is null || _signature.Inputs.All(input => input.Kind is null))
                    ? only
                    : throw new InvalidInputException(
                        $"The model {_model} predicts {string.Join(", ", candidates.Select(output => $"'{output.Column ?? output.Name}'"))}, {(label is null ? "so name the label's property" : $"but the label is {label.Place}{(label.LabelVersion > 1 ? $", whose column is '{label.Column}'" : "")}")}."
                    )
            );
    }

    /// <summary>Of several outputs for one column, such as quantiles, only the one with the column's name is its prediction.</summary>
    private TensorSignature? FindOutputOf(RowMember label, List<TensorSignature> candidates)
    {
        var matches = candidates.FindAll(output => label.Accepts(output.Column ?? output.Name));

        // Outputs such as a forecast's bounds only accompany the first one, and are named after it.
        if (
            _signature.Objective is not null
            || matches
                .Skip(1)
                .All(output =>
                    output.Name.StartsWith($"{matches[0].Name}_", StringComparison.Ordinal)
                )
        )
            return matches.FirstOrDefault();

        return matches.Find(output => RowType.Find([label], output.Name) is not null)
            ?? throw new InvalidInputException(
                $"The model {_model} has the outputs {string.Join(", ", matches.Select(output => $"'{output.Name}'"))} for {label.Place}, but a prediction has one Value. Name one of them '{label.Column}'. For both ends of an interval, set Interval in AddModel."
            );
    }

    private double[] ReadProbabilities(InferenceTensor scores, int row, int width)
    {
        if (width == 1 && _classes.Length == 2)
            return [1 - Number(scores, row), Number(scores, row)];
        if (width != _classes.Length)
            throw new InvalidInputException(
                Invariant(
                    $"The model {_model} has {_classes.Length} classes, but returned {width} scores per row."
                )
            );

        var probabilities = new double[width];
        for (var i = 0; i < width; i++)
            probabilities[i] = Number(scores, (row * width) + i);
        return probabilities;
    }

    private (TLabel Value, int Class) ReadValue(
        InferenceTensor? values,
        IReadOnlyList<string>? texts,
        int row,
        double[] scores,
        RowNotes notes
    )
    {
        if (values is null or { Datatype: "BOOL" })
        {
            var chosen = values is null
                ? Array.IndexOf(scores, scores.Max())
                : Math.Min((int)values.Data.Span[row], 1);
            return (_classes[chosen], chosen);
        }

        var name = values.Datatype switch
        {
            "BYTES" => texts![row],
            "INT64" => MemoryMarshal
                .Cast<byte, long>(values.Data.Span)[row]
                .ToString(CultureInfo.InvariantCulture),
            "INT32" => MemoryMarshal
                .Cast<byte, int>(values.Data.Span)[row]
                .ToString(CultureInfo.InvariantCulture),
            _ => null,
        };
        if (name is null)
            return (ToLabel(Number(values, row), row, notes), -1);

        name = _signature.LabelOf(name);
        var index = Array.IndexOf(_names, name);
        return (index < 0 ? ParseClass(name) : _classes[index], index);
    }

    private TLabel ToLabel(double number, int row, RowNotes notes)
    {
        try
        {
            return (TLabel)(
                Type == typeof(Half) ? (Half)number
                : Type == typeof(decimal) ? DecimalDigits.ToDecimal(number)
                : RowMember.IsTime(Type) ? Cells.ToTime(number, Type)
                : Convert.ChangeType(number, Type, CultureInfo.InvariantCulture)
            );
        }
        catch (OverflowException) when (double.IsFinite(number))
        {
            var name = number < 0 ? nameof(int.MinValue) : nameof(int.MaxValue);
            var limit = Type.GetField(name)?.GetValue(null)
                ?? Type.GetProperty(name)!.GetValue(null)!;
            notes.Add(
                row,
                "range",
                $"The model {_model} predicted {Cells.ToText((float)number)}, which is outside the range of {Type.Name}, so Value is {Cells.ToText(limit)}. Score has the model's number."
            );
            return (TLabel)limit;
        }
        catch (OverflowException error)
        {
            throw new InvalidInputException(
                $"The model {_model} predicted {Cells.ToText(number)}, which is outside the range of {Type.Name}. Use a label of type double.",
                error
            );
        }
    }

    /// <exception cref="InvalidInputException">The name is no value of the label's type.</exception>
    public TLabel ParseClass(string name)
    {
        try
        {
            if (Type == typeof(bool))
                return (TLabel)(object)(BooleanText.Read(name) ?? throw new JsonException());

            return JsonSerializer.SerializeToElement(name).Deserialize<TLabel>(RowType.Json)!;
        }
        catch (JsonException error)
        {
            throw new InvalidInputException(
                $"The model {_model} predicts the class '{name}', which is not a value of the label's type {Type.Name}.",
                error
            );
        }
    }
}
