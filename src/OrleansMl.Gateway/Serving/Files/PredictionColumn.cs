using System.Globalization;
using System.Text;
using System.Text.Json;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Models.Outputs;
using OrleansMl.Core.Tensors;
using OrleansMl.Gateway.Serving.Json;

namespace OrleansMl.Gateway.Serving.Files;

/// <summary>A model output as a table column: a raw value, the most likely class, or a class's probability.</summary>
internal sealed class PredictionColumn
{
    /// <summary>A model with more classes gets no column per class.</summary>
    private const int MaxClassColumns = 100;

    private readonly string _output;
    private readonly IReadOnlyList<string> _labels;
    private readonly bool _isProbability;

    private PredictionColumn(
        string name,
        string output,
        IReadOnlyList<string> labels,
        bool isProbability
    )
    {
        Name = name;
        _output = output;
        _labels = labels;
        _isProbability = isProbability;
    }

    public string Name { get; }

    /// <summary>The decision threshold of the class whose probability this column shows; null: the likeliest class is predicted.</summary>
    private DecisionThreshold? Threshold { get; init; }

    /// <summary>Whether the column shows an imported classifier's label, or that label's probability.</summary>
    private bool ShowsClass { get; init; }

    /// <summary>The position of the class whose probability the column shows in every row.</summary>
    private int? FixedClass { get; init; }

    /// <summary>Whether to take the last output of its name: an input named <c>value</c> or <c>base</c> has an earlier one.</summary>
    private bool TakesLast { get; init; }

    /// <summary>Returns a model's prediction columns.</summary>
    public static IReadOnlyList<PredictionColumn> Of(ModelSignature signature) =>
        signature.Outputs.FirstOrDefault(output => output.Name == signature.LabelOutput)
            is { } label
            ?
            [
                .. signature.Outputs.Select(output =>
                    OfImportedClassifier(output, label, signature)
                ),
            ]
            : OfOutputs(signature);

    /// <summary>Returns a column for each class's probability, alike for binary and categorical outputs.</summary>
    public static IEnumerable<PredictionColumn> OfClasses(ModelSignature signature) =>
        from output in ModelOutputs.Describe(signature)
        where
            output
                is { Probabilities: { } tensor, Value.Tag: null, Classes.Count: <= MaxClassColumns }
            && tensor.Name != output.Name
        let name = ModelOutputs.ProbabilityName(NameOf(output.Value, signature))
        from label in output.Classes.Index()
        select new PredictionColumn(
            $"predicted_{name}_{label.Item}",
            output.Probabilities!.Name,
            labels: [],
            isProbability: true
        )
        {
            FixedClass = label.Index,
        };

    /// <summary>The columns of an explanation: the explained class, its value for the row and for the baseline, and each input's contribution.</summary>
    public static IEnumerable<PredictionColumn> OfExplanation(ModelSignature signature)
    {
        if (
            signature.ClassLabels.Count > 0
            || ModelOutputs.Describe(signature).Any(output => output.Kind is OutputKind.Binary)
        )
            yield return Plain("explained_class", "explained_class", takesLast: true);
        yield return Plain("explained_value", "explanation_value", takesLast: true);
        yield return Plain("base_value", "explanation_base", takesLast: true);
        foreach (var input in PackedInputs.Expand(signature).Inputs)
            yield return Plain(
                $"contribution_{input.Column ?? input.Name}",
                $"explanation_{input.Name}",
                takesLast: false
            );
        foreach (
            var text in signature.Inputs.Where(input =>
                input is { Preprocessed: true, Kind: ColumnKind.Text }
            )
        )
            yield return Plain(
                $"words_{text.Column ?? text.Name}",
                $"explained_words_{text.Name}",
                takesLast: true
            );
    }

    private static PredictionColumn Plain(string name, string output, bool takesLast) =>
        new(name, output, labels: [], isProbability: false) { TakesLast = takesLast };

    private static PredictionColumn OfImportedClassifier(
        TensorSignature output,
        TensorSignature label,
        ModelSignature signature
    )
    {
        var isProbability = output.Name == signature.ProbabilitiesOutput;
        var name = isProbability
            ? ModelOutputs.ProbabilityName(NameOf(label, signature))
            : NameOf(output, signature);
        return new PredictionColumn($"predicted_{name}", output.Name, labels: [], isProbability)
        {
            ShowsClass = isProbability || output.Name == label.Name,
        };
    }

    private static IReadOnlyList<PredictionColumn> OfOutputs(ModelSignature signature)
    {
        var owners = ModelOutputs
            .Describe(signature)
            .ToLookup(output => output.Probabilities?.Name);
        return [.. signature.Outputs.Select(Column)];

        PredictionColumn Column(TensorSignature tensor)
        {
            if (
                owners[tensor.Name].FirstOrDefault() is
                { Kind: OutputKind.Category, IsLabeled: true } category
            )
                return new PredictionColumn(
                    $"predicted_{ModelOutputs.ProbabilityName(category.Name)}",
                    tensor.Name,
                    category.Classes,
                    isProbability: true
                )
                {
                    Threshold = category.Value.Threshold,
                };

            var isScore =
                tensor.Datatype.StartsWith("FP", StringComparison.Ordinal) && !tensor.Auxiliary;
            return new PredictionColumn(
                $"predicted_{NameOf(tensor, signature)}",
                tensor.Name,
                isScore ? signature.ClassLabels : [],
                isProbability: false
            );
        }
    }

    /// <summary>Returns the predicted column's name, or the output's if several outputs predict that column, as quantiles do.</summary>
    private static string NameOf(TensorSignature output, ModelSignature signature) =>
        output.Column is { } column
        && signature.Outputs.Count(other => (other.Column ?? other.Name) == column) == 1
            ? column
            : output.Name;

    /// <summary>Finds this column's output.</summary>
    public TensorRows? Find(IReadOnlyList<TensorRows> outputs) =>
        TakesLast
            ? outputs.LastOrDefault(output => output.Tensor.Name == _output)
            : outputs.FirstOrDefault(output => output.Tensor.Name == _output);

    /// <summary>Formats one row's value.</summary>
    public string Text(TensorRows output, int row, PredictedClasses? classes)
    {
        if (ShowsClass && classes?.Read(row) is { } answer)
            return _isProbability
                ? Number(answer.Scores[answer.Class], output.Tensor.Datatype)
                : answer.Label;

        var cursor = output[row];
        if (cursor.AtEnd)
            return "";
        var width = output.Tensor.Shape.Skip(1).Aggregate(1L, (product, d) => product * d);
        if (FixedClass is { } index)
            return Number(ProbabilityOf(index, ref cursor, width), output.Tensor.Datatype);
        if (width == 1)
            return Value(ref cursor, output.Tensor.Datatype);
        if (!_isProbability && _labels.Count != width)
            return Json(ref cursor);
        if (Threshold is { PositiveIndex: var positive, Value: var threshold })
        {
            double[] both = [cursor.NextNumber(), cursor.NextNumber()];
            return Number(
                both[both[positive] > threshold ? positive : 1 - positive],
                output.Tensor.Datatype
            );
        }
        var best = 0;
        var highest = double.NegativeInfinity;
        for (var i = 0; !cursor.AtEnd; i++)
        {
            var score = cursor.NextNumber();
            if (score > highest)
            {
                best = i;
                highest = score;
            }
        }
        return _isProbability ? Number(highest, output.Tensor.Datatype) : _labels[best];
    }

    // A binary output has only the probability of its second class.
    private static double ProbabilityOf(int index, ref TensorCursor cursor, long width)
    {
        if (width == 1)
            return index == 1 ? cursor.NextNumber() : 1 - cursor.NextNumber();

        for (var i = 0; i < index; i++)
            cursor.NextNumber();
        return cursor.NextNumber();
    }

    private static string Value(ref TensorCursor cursor, string datatype) =>
        datatype switch
        {
            "FP16" or "BF16" or "FP32" or "FP64" => Number(cursor.NextNumber(), datatype),
            "UINT64" => $"{(ulong)cursor.NextNumber()}",
            _ => cursor.NextText(),
        };

    // Format at the output's own precision.
    private static string Number(double value, string datatype) =>
        datatype == "FP64"
            ? value.ToString(CultureInfo.InvariantCulture)
            : ((float)value).ToString(CultureInfo.InvariantCulture);

    private static string Json(ref TensorCursor cursor)
    {
        using var buffer = new MemoryStream();
        using (var writer = new Utf8JsonWriter(buffer))
        {
            writer.WriteStartArray();
            while (!cursor.AtEnd)
                cursor.WriteNext(writer);
            writer.WriteEndArray();
        }
        return Encoding.UTF8.GetString(buffer.GetBuffer(), 0, (int)buffer.Length);
    }
}
