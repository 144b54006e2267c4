using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.OnnxFiles;

namespace OrleansMl.Engines.Onnx.Models;

/// <summary>The parts of a graph node that reveal which values a model knows and accepts.</summary>
internal sealed class GraphNode
{
    // Enough for probing without retaining a large vocabulary.
    private const int MaxKnown = 200;

    /// <exception cref="InvalidDataException">The message is malformed.</exception>
    public GraphNode(OnnxField source, OutlineBudget budget)
    {
        Source = source;
        Type = source[NodeProto.OpTypeFieldNumber].ReadText();
        Inputs = [.. source.ReadTexts(NodeProto.InputFieldNumber).Select(budget.Keep)];
        Outputs = [.. source.ReadTexts(NodeProto.OutputFieldNumber).Select(budget.Keep)];
        TakesMissing = Type is "IsNaN" or "Imputer";
        foreach (var attribute in source.Fields(NodeProto.AttributeFieldNumber))
            ReadAttribute(attribute, budget);
    }

    /// <summary>The node in its file, which can be read only while the file is open.</summary>
    public OnnxField Source { get; }

    public string Type { get; }

    public List<string> Inputs { get; }

    public List<string> Outputs { get; }

    /// <summary>A sample of the node's string attributes.</summary>
    public List<string> Texts { get; } = [];

    /// <summary>A sample of the node's integer lookup keys.</summary>
    public List<long> Integers { get; } = [];

    /// <summary>All class labels of a classifier or a ZipMap.</summary>
    public List<string> Classes { get; } = [];

    /// <summary>Whether <see cref="Classes"/> are strings; otherwise they are integers.</summary>
    public bool HasStringClasses { get; private set; }

    /// <summary>The locale of a StringNormalizer; null: the runtime's default.</summary>
    public string? Locale { get; private set; }

    /// <summary>Whether it changes at most the shape or the type of its first input.</summary>
    public bool KeepsValues =>
        Inputs.Count > 0
        && Type is "Identity" or "Cast" or "Reshape" or "Flatten" or "Squeeze" or "Unsqueeze";

    /// <summary>Whether the node handles missing values.</summary>
    public bool TakesMissing { get; private set; }

    /// <summary>Whether a missing value in its input is still missing in its output.</summary>
    public bool PassesOn =>
        Type
            is "Identity"
                or "Cast"
                or "Concat"
                or "Reshape"
                or "Flatten"
                or "Squeeze"
                or "Unsqueeze"
                or "Transpose"
                or "Gather"
                or "Slice"
                or "Split"
                or "Scaler"
                or "ArrayFeatureExtractor"
                or "FeatureVectorizer";

    private void ReadAttribute(OnnxField attribute, OutlineBudget budget)
    {
        var texts = attribute.ReadTexts(AttributeProto.StringsFieldNumber).Select(budget.Keep);
        var integers = attribute.ReadIntegers(AttributeProto.IntsFieldNumber);
        switch (attribute[AttributeProto.NameFieldNumber].ReadText())
        {
            case "locale":
                Locale = attribute.ReadTexts(AttributeProto.SFieldNumber).LastOrDefault();
                break;
            case "classlabels_strings":
                var before = Classes.Count;
                Classes.AddRange(texts);
                HasStringClasses |= Classes.Count > before;
                break;
            case "classlabels_ints" or "classlabels_int64s":
                Classes.AddRange(integers.Select(label => budget.Keep($"{label}")));
                break;
            case "keys_int64s" or "cats_int64s":
                Integers.AddRange(integers.Take(MaxKnown - Integers.Count));
                break;
            case "nodes_missing_value_tracks_true":
                // Converters write all zeros for trees that never saw a missing value.
                TakesMissing |= integers.Any(track => track != 0);
                break;
            default:
                // A tree ensemble's lists are long, and hold no input values.
                if (!Type.StartsWith("TreeEnsemble", StringComparison.Ordinal))
                    Texts.AddRange(texts.Take(MaxKnown - Texts.Count));
                break;
        }
    }
}
