using System.Text.Json.Serialization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Core.Training.Pretrained;

/// <summary>A pretrained encoder on this machine.</summary>
/// <param name="Encoder">The version.</param>
/// <param name="Path">Its ONNX file. Planning a frozen encoder does not read it.</param>
public sealed record EncoderFile(PinnedEncoder Encoder, string Path)
{
    /// <summary>Opens a file for reading; null if only the signature is known.</summary>
    [JsonIgnore]
    public Func<string, Stream>? Open { get; init; }

    /// <summary>Reads the graph. Its large tensors stay in the file.</summary>
    public OnnxModel Read() =>
        Open is null
            ? throw new InvalidOperationException(
                $"The file of {Encoder.Version} is not available."
            )
            : OnnxModel.Read(() => Open(Path));

    /// <summary>Returns the type of the inputs that it encodes: image or text.</summary>
    public FeatureType InputType() =>
        Encoders.InputOf(Encoder.Signature)?.Kind is ColumnKind.ImageFile
            ? FeatureType.Image
            : FeatureType.Text;

    /// <summary>Returns the length of its embeddings.</summary>
    public int Width() => Encoders.WidthOf(Encoder.Signature);
}
