using System.Text;
using OrleansMl.Core.Protobuf;

namespace OrleansMl.Engines.Onnx.Models;

/// <summary>The parts of a graph node that reveal which values a model knows and accepts.</summary>
internal sealed class GraphNode
{
    // Enough for probing without retaining a large vocabulary.
    private const int MaxKnown = 200;

    private GraphNode() { }

    public string Type { get; private set; } = "";

    public List<string> Inputs { get; } = [];

    public List<string> Outputs { get; } = [];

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

    /// <exception cref="InvalidDataException">The message is malformed.</exception>
    public static GraphNode Read(ReadOnlySpan<byte> message)
    {
        var node = new GraphNode();
        var fields = new ProtobufReader(message);
        while (fields.Read())
        {
            switch (fields.Field)
            {
                case OnnxFields.NodeInput:
                    node.Inputs.Add(Encoding.UTF8.GetString(fields.Content));
                    break;
                case OnnxFields.NodeOutput:
                    node.Outputs.Add(Encoding.UTF8.GetString(fields.Content));
                    break;
                case OnnxFields.NodeType:
                    node.Type = Encoding.UTF8.GetString(fields.Content);
                    break;
                case OnnxFields.NodeAttribute:
                    node.ReadAttribute(fields.Content);
                    break;
            }
        }
        node.TakesMissing |= node.Type is "IsNaN" or "Imputer";
        return node;
    }

    private void ReadAttribute(ReadOnlySpan<byte> message)
    {
        var name = "";
        var integers = new List<long>();
        var fields = new ProtobufReader(message);
        while (fields.Read())
        {
            switch (fields.Field)
            {
                case OnnxFields.AttributeName:
                    name = Encoding.UTF8.GetString(fields.Content);
                    break;
                case OnnxFields.AttributeString when name == "locale":
                    Locale = Encoding.UTF8.GetString(fields.Content);
                    break;
                case OnnxFields.AttributeStrings when name == "classlabels_strings":
                    Classes.Add(Encoding.UTF8.GetString(fields.Content));
                    HasStringClasses = true;
                    break;
                case OnnxFields.AttributeInts
                    when name is "classlabels_ints" or "classlabels_int64s":
                    var labels = new List<long>();
                    fields.AddTo(labels, int.MaxValue);
                    Classes.AddRange(labels.Select(label => $"{label}"));
                    break;
                case OnnxFields.AttributeStrings when Texts.Count < MaxKnown:
                    Texts.Add(Encoding.UTF8.GetString(fields.Content));
                    break;
                case OnnxFields.AttributeInts when name == "nodes_missing_value_tracks_true":
                    var tracks = new List<long>();
                    fields.AddTo(tracks, int.MaxValue);
                    // Converters write all zeros for trees that never saw a missing value.
                    TakesMissing |= tracks.Exists(track => track != 0);
                    break;
                case OnnxFields.AttributeInts:
                    fields.AddTo(integers, MaxKnown);
                    break;
            }
        }
        if (name is "keys_int64s" or "cats_int64s")
            Integers.AddRange(integers);
        // Mode names are not input values.
        if (name is "nodes_modes")
            Texts.Clear();
    }
}
