using OrleansMl.Contracts.Federated;
using OrleansMl.Updates.Images;

namespace OrleansMl.Core.Preprocessing;

/// <summary>An output with an image's segmentation mask at the image's own size, as the data URL of a palette PNG whose indices are mask values.</summary>
/// <param name="Name">The output's name in responses.</param>
/// <param name="Input">The image input.</param>
/// <param name="Tensor">The graph's logits, rows × classes × height × width at any resolution. Two classes may share one logit, that of the second.</param>
/// <param name="Classes">The class names, in the order of the logits.</param>
/// <param name="Values">The mask value of each class.</param>
public sealed record MaskOutput(
    string Name,
    string Input,
    string Tensor,
    IReadOnlyList<string> Classes,
    IReadOnlyList<int> Values
) : OutputPostprocessing(Name, Input, Tensor)
{
    /// <summary>The name that imports and training give to <see cref="OutputPostprocessing.Tensor"/>.</summary>
    public const string Logits = "mask_logits";

    /// <summary>The name of an imported model's output.</summary>
    public const string Mask = "mask";

    /// <summary>The metadata key that marks a model whose processor has <c>do_reduce_labels</c>.</summary>
    public const string ReducedLabelsKey = "orleansml.reduce_labels";

    /// <summary>The start of every prediction.</summary>
    public const string Prefix = "data:image/png;base64,";

    /// <summary>The mask value that training ignores, or null.</summary>
    public int? IgnoreIndex { get; init; }

    /// <summary>Returns a resize without its center crop, because a mask must cover the whole image.</summary>
    public static ImageResize WithoutCrop(ImageResize resize)
    {
        ArgumentNullException.ThrowIfNull(resize);
        return resize with { ShortestEdge = null, ResizeHeight = null, ResizeWidth = null };
    }

    /// <inheritdoc/>
    public override InputPreprocessing Adapt(InputPreprocessing input) =>
        input is ImageInput image ? image with { Resize = WithoutCrop(image.Resize) } : input;

    /// <inheritdoc/>
    public override bool Fits(InputPreprocessing input, IReadOnlyList<long> shape) =>
        input is ImageInput
        && input == Adapt(input)
        && shape is [_, > 0 and <= MaskEncoding.IgnoredClass and var logits, _, _]
        && Values.Count == Math.Max(2, logits)
        && Values.Count == Classes.Count
        && Values.All(value => value is >= 0 and <= byte.MaxValue);
}
