using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Core.Training.Pretrained;

/// <summary>The pretrained encoder that computes a vector input from an image file or a text.</summary>
/// <param name="Version">The encoder's version, such as <c>minilm@1</c>.</param>
/// <param name="Hash">The SHA-256 of its ONNX file.</param>
/// <param name="Type">The type of the raw input.</param>
/// <param name="AllowsMissing">Whether a text may be missing. It is then encoded as the empty text.</param>
/// <param name="IsRowByRow">Whether its graph takes only one row per call.</param>
public sealed record FrozenEncoder(
    string Version,
    string Hash,
    FeatureType Type,
    bool AllowsMissing,
    bool IsRowByRow
);
