using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Federated.Core.Packaging;

/// <summary>A target that a federated job declares, because the cluster has no dataset to read it from.</summary>
public sealed record DeclaredOutput
{
    /// <summary>The target's type.</summary>
    [Key(
        "The type of the target. 'loss' minimizes the graph's output of this name, 'causal_lm' trains a language model on a text column, 'token_classification' learns a column of spans, 'semantic_segmentation' a column of masks, 'reranking' the relevance of a second text to a first, and 'text_embedding' a column of matching texts."
    )]
    [Words(
        "category",
        "ordinal",
        "tags",
        "binary",
        "number",
        "vector",
        "loss",
        "causal_lm",
        "token_classification",
        "semantic_segmentation",
        "reranking",
        "text_embedding"
    )]
    public required FeatureType Type { get; init; }

    /// <summary>The name of the served model's output.</summary>
    [Key("The name of the served model's output.")]
    [Text(
        "a name of 1 to 64 ASCII letters, digits and '_', beginning with a letter or '_'",
        64,
        "^[A-Za-z_][A-Za-z0-9_]*$"
    )]
    public required string Name { get; init; }

    /// <summary>The column of the devices' examples; null: the name.</summary>
    [Key("The column of the devices' examples that holds the target.", Unset = "the output's name")]
    [Text(DocumentTexts.Column, DocumentTexts.ColumnLength)]
    public string? Column { get; init; }

    /// <summary>The labels; none: those of the start version.</summary>
    [Key(
        "The class labels, tags or entity types. List ordinal classes from lowest to highest.",
        For = "category ordinal tags token_classification semantic_segmentation",
        Unset = "the labels that the model was imported with"
    )]
    [Count(1, 10_000)]
    [Text("a label", 1_000)]
    public IReadOnlyList<string> Classes { get; init; } = [];

    /// <summary>Semantic segmentation: the mask value of each class; empty to derive them.</summary>
    [Key(
        "The pixel value of each class in masks and predictions, such as [0, 255].",
        For = "semantic_segmentation",
        Unset = "the class indices"
    )]
    [Count(2, 255)]
    [Range(0, 255)]
    public IReadOnlyList<int> MaskValues { get; init; } = [];

    /// <summary>Semantic segmentation: the mask value of unlabeled pixels; null for the default.</summary>
    [Key(
        "The mask value of the pixels that the loss and the metrics ignore.",
        For = "semantic_segmentation",
        Unset = "255 with more than two classes"
    )]
    [Range(0, 255)]
    public int? IgnoreIndex { get; init; }

    /// <summary>The dimensions of a vector target; none: those of the model's output.</summary>
    [Key(
        "The shape of one example's target.",
        For = "vector",
        Unset = "the shape of the model's output"
    )]
    [Count(1, 8)]
    [Range(1, 1_000_000)]
    public IReadOnlyList<int> Shape { get; init; } = [];

    [Key(
        "In a job that starts from its features, the lowest target. Lower ones count as this one.",
        For = "number",
        Unset = "none"
    )]
    [Range(-1e15, 1e15)]
    public double? Min { get; init; }

    [Key(
        "In a job that starts from its features, the highest target. Higher ones count as this one.",
        For = "number",
        Unset = "none"
    )]
    [Range(-1e15, 1e15)]
    public double? Max { get; init; }
}
