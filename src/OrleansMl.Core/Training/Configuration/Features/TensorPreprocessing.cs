using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>How tensors of different lengths are padded.</summary>
public sealed record TensorPreprocessing : PreprocessingConfig
{
    /// <summary>The value that pads a row; null: the default for the input's name.</summary>
    [Key(
        "The value that pads each dimension at its end, up to the batch's longest row. Without it, training stops if padding changes a row's result; with it, training warns.",
        Unset = "-100 for an integer input whose name ends in 'labels', and otherwise 0"
    )]
    [Range(-16_777_215, 16_777_215)]
    public double? PadValue { get; init; }
}
