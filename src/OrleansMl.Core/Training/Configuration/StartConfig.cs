using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Training.Configuration;

/// <summary>The version that a training goes on from, and how.</summary>
public sealed record StartConfig
{
    /// <summary>The version: <c>fashion@7</c>, <c>fashion@champion</c>, or <c>fashion</c> for its champion, else its newest.</summary>
    [Key(
        "The version: its model's name with a number or an alias; without one, champion, else the newest."
    )]
    [Text(DocumentTexts.Model, DocumentTexts.ReferenceLength, DocumentTexts.ModelPattern)]
    public required string Model { get; init; }

    /// <summary>What is taken of it.</summary>
    [Key(
        "What is taken of it: all that fits, or the trunk (encoders and combiner), with outputs that begin anew."
    )]
    public StartPart Take { get; init; }

    /// <summary>Shares of the learning rate by part.</summary>
    [Key(
        "Shares of the learning rate for parts of the network: trunk, heads, or the beginning of a parameter's name such as inputs.image; 0: frozen.",
        Unset = "1 for all"
    )]
    [Count(1, 100, Keys = "parts")]
    [Range(0, 1)]
    public IReadOnlyDictionary<string, double> Rates { get; init; } =
        new Dictionary<string, double>();

    /// <summary>When frozen parts are trained too.</summary>
    [Key(
        "Epochs after which frozen parts are trained too.",
        Name = "unfreeze_after",
        Alias = "thaw_after",
        Unset = "never"
    )]
    [Range(1, 10_000)]
    public int? ThawAfter { get; init; }

    /// <summary>Whether the first training begins with nothing.</summary>
    [Key(
        "Train from scratch if the version does not exist yet, instead of failing.",
        Name = "optional",
        Alias = "if_there"
    )]
    public bool IfThere { get; init; }
}
