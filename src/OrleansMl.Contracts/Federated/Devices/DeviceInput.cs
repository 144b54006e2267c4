using System.ComponentModel;

namespace OrleansMl.Contracts.Federated;

/// <summary>How one column of a device's examples becomes graph inputs.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record DeviceInput
{
    /// <summary>The <see cref="Type"/> of a column whose values are passed to the graph as they are.</summary>
    public const string TensorType = "tensor";

    /// <summary>The <see cref="Type"/> of a column that the device tokenizes.</summary>
    public const string TextType = "text";

    /// <summary>The <see cref="Type"/> of a column of decoded images, which the device resizes.</summary>
    public const string ImageType = "image";

    /// <summary>The <see cref="Type"/> of a column of decoded segmentation masks. Requires format 3.</summary>
    public const string MaskType = "mask";

    /// <summary>The column's name.</summary>
    public required string Name { get; init; }

    /// <summary><c>tensor</c>, <c>text</c>, <c>image</c> or <c>mask</c>.</summary>
    public required string Type { get; init; }

    /// <summary>The element type of the graph's inputs, such as <c>FP32</c>, <c>INT64</c>, <c>UINT8</c> or <c>BYTES</c> (strings).</summary>
    public required string Datatype { get; init; }

    /// <summary>For tensors, images and masks: the graph's input. Images are [N, height, width, channels], with values from 0 to 255.</summary>
    public string? Tensor { get; init; }

    /// <summary>For tensors: one example's shape, where -1 is a variable length. For masks: the height and width that the graph takes.</summary>
    public IReadOnlyList<long>? Shape { get; init; }

    /// <summary>For tensors and text: whether the value may be missing. It then becomes NaN, <see cref="long.MinValue"/> or an empty string.</summary>
    public bool Optional { get; init; }

    /// <summary>For tensors: whether the value is a date, which the graph takes as INT64 microseconds since 1970-01-01 UTC.</summary>
    public bool Date { get; init; }

    /// <summary>For tensors: true if the column holds booleans, so that words such as <c>yes</c> are accepted whatever the datatype.</summary>
    public bool? Boolean { get; init; }

    /// <summary>For strings and integers: the known categories, or null if they are not listed. A string is converted to their spelling.</summary>
    public IReadOnlyList<string>? Values { get; init; }

    /// <summary>For numbers and dates: their plausible range, or null. The training graph enforces it; devices only count the examples outside it.</summary>
    public DeviceRange? Range { get; init; }

    /// <summary>For strings: true to normalize a value that matches none of <see cref="Values"/>.</summary>
    public bool? Normalized { get; init; }

    /// <summary>For tensors: the value that pads each dimension to the batch's longest example in training and evaluation, or null. Requires format 3.</summary>
    public double? PadValue { get; init; }

    /// <summary>With <see cref="PadValue"/>: a name for each dimension, or an empty string. Dimensions of one name must be equal in an example.</summary>
    public IReadOnlyList<string>? Dimensions { get; init; }

    /// <summary>For text: a Hugging Face <c>tokenizer.json</c>.</summary>
    public DeviceFile? Tokenizer { get; init; }

    /// <summary>For text: the prompt to put before it, if any. Requires format 2.</summary>
    public string? Prompt { get; init; }

    /// <summary>For text: true to remove white space from both ends after adding the prompt, as Python's <c>str.strip</c> does. Requires format 2.</summary>
    public bool? Strip { get; init; }

    /// <summary>For text: the length at which it is truncated, including special tokens.</summary>
    public int? MaxTokens { get; init; }

    /// <summary>For text: the token that pads it on the right to the batch's longest text.</summary>
    public int? PadId { get; init; }

    /// <summary>For text: the graph's input for the token IDs.</summary>
    public string? Ids { get; init; }

    /// <summary>For text: the graph's input for the attention mask, if it has one.</summary>
    public string? Mask { get; init; }

    /// <summary>For text: the graph's input for the token types, if it has one. It is filled with zeros.</summary>
    public string? TypeIds { get; init; }

    /// <summary>For images: the conversion to the graph's image size.</summary>
    public DeviceImageResize? Resize { get; init; }

    /// <summary>For text: how a task encodes examples for the graphs that take <see cref="Labels"/>, or null. Requires format 4.</summary>
    public TokenEncoding? Encoding { get; init; }

    /// <summary>With <see cref="Encoding"/>: the graph's input for each token's label, padded with <see cref="TokenEncoding.IgnoredLabel"/>.</summary>
    public string? Labels { get; init; }

    /// <summary>For masks: the conversion to class indices.</summary>
    public MaskEncoding? MaskEncoding { get; init; }

    /// <summary>True if only the loss reads the column, so that predictions do not need it. Requires format 3.</summary>
    public bool? LossOnly { get; init; }
}
