using System.Text.Json.Serialization;
using OrleansMl.Contracts.Federated;
using OrleansMl.Updates.Images;

namespace OrleansMl.Core.Training.Architectures;

/// <summary>UINT8 N×H×W×C → float N×C×H×W: (x / 255 − mean) / deviation, per channel.</summary>
/// <param name="Channels">1 or 3.</param>
/// <param name="Mean">One value per channel.</param>
/// <param name="Deviation">One positive value per channel.</param>
public sealed record ImageTransform(
    int Height,
    int Width,
    int Channels,
    IReadOnlyList<float> Mean,
    IReadOnlyList<float> Deviation
) : InputTransform
{
    /// <summary>How image files are brought to this size; null if the column holds pixels.</summary>
    public ImageResize? Resize { get; init; }

    /// <summary>How the files become class indices if they are segmentation masks; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public MaskEncoding? Mask { get; init; }
}
