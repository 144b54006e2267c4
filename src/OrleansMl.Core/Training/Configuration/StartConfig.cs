using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.FineTuning;

namespace OrleansMl.Core.Training.Configuration;

/// <summary>The base version and settings for fine-tuning.</summary>
public sealed record StartConfig
{
    /// <summary>The version: <c>fashion@7</c>, <c>fashion@champion</c>, or <c>fashion</c> for its champion, else its newest.</summary>
    [Key(
        "The version to start from: a model name with a version number or alias. A name alone selects the version with the alias 'champion'. If the model has no champion, its latest version is used."
    )]
    [Text(DocumentTexts.Model, DocumentTexts.ReferenceLength, DocumentTexts.ModelPattern)]
    public required string Model { get; init; }

    /// <summary>The weights to copy from the base version.</summary>
    [Key(
        "Which weights to copy from the earlier model: all whose shapes match, or only the trunk (encoders and combiner). If only the trunk is reused, the output layers are newly initialized."
    )]
    public StartPart Take { get; init; }

    /// <summary>Learning rate multipliers per part of the network.</summary>
    [Key(
        "Learning rate multipliers for parts of the network: trunk, heads, or a parameter name prefix such as inputs.image. 'oml model show' lists the parts of a version. A multiplier of 0 freezes the part.",
        Unset = "1 for all"
    )]
    [Count(1, 100, Keys = "parts")]
    [Range(0, 1)]
    public IReadOnlyDictionary<string, double> Rates { get; init; } =
        new Dictionary<string, double>();

    /// <summary>The number of epochs after which frozen parts are unfrozen.</summary>
    [Key(
        "Number of epochs after which frozen parts are unfrozen.",
        Name = "unfreeze_after",
        Unset = "never"
    )]
    [Range(1, 10_000)]
    public int? ThawAfter { get; init; }

    /// <summary>Whether to train from scratch if the base version does not exist yet.</summary>
    [Key(
        "If the version to start from does not exist yet, train from scratch instead of failing.",
        Name = "optional"
    )]
    public bool IfThere { get; init; }

    /// <summary>The version that the first training starts from; null: there is none.</summary>
    [Key(
        "If the version to start from does not exist yet, start from this version instead, such as an imported base model, and train on all rows.",
        Unset = "none"
    )]
    [Text(DocumentTexts.Model, DocumentTexts.ReferenceLength, DocumentTexts.ModelPattern)]
    public string? Fallback { get; init; }

    /// <summary>The tensor of an imported graph that a new head reads; null: it is detected.</summary>
    [Key(
        "For an imported model: the name of the tensor at which the graph is cut and gets a new head.",
        Unset = "no cut if an output fits the target; otherwise the input of the final layer"
    )]
    [Text("a tensor name", 1_000)]
    public string? Cut { get; init; }

    /// <summary>How a new head reduces that tensor to one vector per row.</summary>
    [Key(
        "For an imported model: how a new head reduces a sequence or feature map to one vector. 'mean' averages the positions, without those that an attention mask excludes. 'first' takes the first token, and 'flatten' keeps every value."
    )]
    public GraphPooling Pooling { get; init; }
}
