using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Federated.Core.Packaging;

/// <summary>What a federated job declares about an input of its table, or of an imported model.</summary>
public sealed record DeclaredInput
{
    /// <summary>What the column holds.</summary>
    [Key(
        "What devices supply. A job that starts from its features takes a number, a category, a binary value or a text, whose words are hashed. An imported model takes a decoded image, which the graph gets as values from 0 to 255; a text; a vector with the input's own shape; or a tensor, whose variable dimensions may all differ between examples."
    )]
    [Words("number", "category", "binary", "text", "image", "vector", "tensor")]
    public required FeatureType Type { get; init; }

    /// <summary>The model's input.</summary>
    [Key("The name of the model's input.")]
    [Text("an input name", 1_000)]
    public required string Name { get; init; }

    /// <summary>The column of the devices' examples; null: the name.</summary>
    [Key("The column of the devices' examples that the input reads.", Unset = "the input's name")]
    [Text(DocumentTexts.Column, DocumentTexts.ColumnLength)]
    public string? Column { get; init; }

    /// <summary>The dimensions of one example; none: those that the model declares.</summary>
    [Key(
        "The shape of one example. For an image: height, width and channels.",
        Unset = "the shape that the model declares"
    )]
    [Count(1, 8)]
    [Range(1, 1_000_000)]
    public IReadOnlyList<int> Shape { get; init; } = [];

    /// <summary>The value that pads an example; null: the default for the input's name.</summary>
    [Key(
        "The value that pads examples to the longest of their batch, if the model's loss needs whole batches.",
        For = "tensor",
        Unset = "-100 for an integer input whose name ends in 'labels', and otherwise 0"
    )]
    [Range(-16_777_215, 16_777_215)]
    public double? PadValue { get; init; }

    [Key("The lowest value. Lower values count as this one.", For = "number", Unset = "required")]
    [Range(-1e15, 1e15)]
    public double? Min { get; init; }

    [Key("The highest value. Higher values count as this one.", For = "number", Unset = "required")]
    [Range(-1e15, 1e15)]
    public double? Max { get; init; }

    [Key("The category's values. All others count as one.", For = "category", Unset = "required")]
    [Count(1, 10_000)]
    [Text("a category's value", 200)]
    public IReadOnlyList<string>? Values { get; init; }
}
