namespace OrleansMl.Core.Outcomes.Races;

/// <summary>The version that a cycle has handed to its flow's promotion, because the champion lost the race.</summary>
/// <param name="Champion">The version that lost.</param>
/// <param name="Finding">The evidence, as a clause.</param>
/// <param name="IsProposed">Whether a person chose the champion, and therefore decides.</param>
public sealed record Replacement(
    ReplacementKind Kind,
    int Version,
    int Champion,
    string Finding,
    bool IsProposed
)
{
    public string Describe() =>
        Kind switch
        {
            ReplacementKind.Training => "a training from scratch",
            ReplacementKind.FirstVersion => "a copy of the first version",
            ReplacementKind.Rule => "the application's rule",
            ReplacementKind.Takeover => "a model that beats the rule",
            _ => "a constant",
        };
}
