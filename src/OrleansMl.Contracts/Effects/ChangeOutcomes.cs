namespace OrleansMl.Contracts.Effects;

/// <summary>The values of <see cref="ChangeEffect.Outcome"/>.</summary>
public static class ChangeOutcomes
{
    /// <summary>The dependent adopts the change.</summary>
    public const string Follows = "follows";

    /// <summary>The dependent keeps what it used before.</summary>
    public const string Stays = "stays";

    /// <summary>The dependent gets the change, but its results need a check.</summary>
    public const string AtRisk = "at_risk";
}
