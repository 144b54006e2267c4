using OrleansMl.Updates.Images;

namespace OrleansMl.Core.Preprocessing;

/// <summary>An input that takes image files.</summary>
/// <param name="Name">The input's name in requests.</param>
/// <param name="Tensor">The graph's input: [N, height, width, channels] with values from 0 to 255, UINT8 or FP32.</param>
/// <param name="Resize">The conversion to the graph's image size.</param>
public sealed record ImageInput(string Name, string Tensor, ImageResize Resize)
    : InputPreprocessing(Name)
{
    /// <inheritdoc/>
    public override IReadOnlyList<string> Tensors() => [Tensor];

    /// <inheritdoc/>
    public override void Validate() => Resize.Validate();
}
