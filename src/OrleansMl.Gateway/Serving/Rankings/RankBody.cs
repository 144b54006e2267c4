using System.Text.Json;

namespace OrleansMl.Gateway.Serving.Rankings;

/// <summary>The candidates to rank.</summary>
internal sealed record RankBody
{
    /// <summary>The values that all candidates share, such as the user's ID.</summary>
    public IReadOnlyDictionary<string, JsonElement>? Context { get; init; }

    /// <summary>Each candidate's own values. Features are looked up by the keys among them and in the context.</summary>
    public required IReadOnlyList<
        IReadOnlyDictionary<string, JsonElement>
    > Candidates { get; init; }

    /// <summary>The number of best candidates to return. Default: all.</summary>
    public int? Top { get; init; }
}
