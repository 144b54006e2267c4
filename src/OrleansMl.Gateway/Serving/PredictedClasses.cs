using System.Text.Json;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Models.Outputs;

namespace OrleansMl.Gateway.Serving;

/// <summary>
/// The classes in a classifier's response. Scores count as probabilities if they are from 0 to 1 and sum to 1. If there is a label
/// output, it decides the class.
/// </summary>
internal sealed class PredictedClasses
{
    private const double SumTolerance = 1e-3;

    private readonly TensorRows? _scores;
    private readonly TensorRows? _label;
    private readonly IReadOnlyList<string> _labels;
    private readonly bool _isBinary;

    private PredictedClasses(
        InferenceTensor? scores,
        InferenceTensor? label,
        IReadOnlyList<string> labels,
        bool isBinary
    )
    {
        _scores = scores is null ? null : new TensorRows(scores);
        _label = label is null ? null : new TensorRows(label);
        _labels = labels;
        _isBinary = isBinary;
    }

    public IReadOnlyList<string> Names => _labels;

    /// <summary>The signature of an imported classifier, whose classes may have been renamed.</summary>
    private ModelSignature? Imported { get; init; }

    /// <summary>Returns null if the response has no class outputs.</summary>
    public static PredictedClasses? Find(InferenceResponse response, ModelSignature signature)
    {
        if (ModelOutputs.FindClasses(signature, response.Outputs) is not { } found)
            return null;
        if (signature.LabelOutput is null)
            return new(found.Scores, found.Label, found.Classes, found.IsBinary);

        // An imported classifier's own rule may differ from its highest score.
        return found.Label is null
            ? null
            : new(found.Scores, found.Label, found.Classes, found.IsBinary)
            {
                Imported = signature,
            };
    }

    /// <summary>Reads one instance's prediction.</summary>
    public ClassifierPrediction Read(int row)
    {
        if (_scores is null)
        {
            var only = ReadLabel(row);
            return new ClassifierPrediction(only, IndexOf(only, 0), [], false);
        }

        var cursor = _scores[row];
        var scores = new double[_labels.Count];
        if (_isBinary)
        {
            scores[1] = cursor.NextNumber();
            scores[0] = 1 - scores[1];
        }
        else
        {
            for (var i = 0; i < scores.Length; i++)
                scores[i] = cursor.NextNumber();
        }
        var best = 0;
        for (var i = 1; i < scores.Length; i++)
        {
            if (scores[i] > scores[best])
                best = i;
        }
        // The model's label output overrides the highest score, since the model may use its own threshold.
        var label = _labels[best];
        if (_label is not null)
        {
            label = ReadLabel(row);
            if (_isBinary)
                label = _labels[label == "true" ? 1 : 0];
            best = IndexOf(label, best);
        }
        var sum = 0.0;
        var areProbabilities = true;
        foreach (var score in scores)
        {
            sum += score;
            // A converted model's rounding can leave a probability just outside its range.
            areProbabilities &= score is >= 0 and <= 1 || Imported is not null;
        }
        return new ClassifierPrediction(
            label,
            best,
            scores,
            areProbabilities && Math.Abs(sum - 1) <= SumTolerance
        );
    }

    public void Write(Utf8JsonWriter writer, int row)
    {
        var prediction = Read(row);
        writer.WriteString("label"u8, prediction.Label);
        if (!prediction.AreProbabilities)
            return;
        writer.WritePropertyName("probability"u8);
        WriteScore(writer, prediction.Scores[prediction.Class]);
        writer.WriteStartObject("probabilities"u8);
        for (var i = 0; i < prediction.Scores.Length; i++)
        {
            writer.WritePropertyName(_labels[i]);
            WriteScore(writer, prediction.Scores[i]);
        }
        writer.WriteEndObject();
    }

    private string ReadLabel(int row)
    {
        var value = _label![row].NextText();
        return Imported?.LabelOf(value) ?? value;
    }

    // Keep the model's precision: widening a float to double would print spurious digits.
    private void WriteScore(Utf8JsonWriter writer, double score)
    {
        if (_scores?.Tensor.Datatype == "FP64")
            writer.WriteNumberValue(score);
        else
            writer.WriteNumberValue((float)score);
    }

    private int IndexOf(string label, int fallback)
    {
        for (var i = 0; i < _labels.Count; i++)
        {
            if (_labels[i] == label)
                return i;
        }
        return fallback;
    }
}
