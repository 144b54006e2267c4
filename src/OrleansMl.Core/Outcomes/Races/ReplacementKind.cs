using System.Text.Json.Serialization;

namespace OrleansMl.Core.Outcomes.Races;

/// <summary>What takes the place of a champion that has lost the race.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<ReplacementKind>))]
public enum ReplacementKind
{
    /// <summary>A training from scratch.</summary>
    Training,

    /// <summary>
    /// A copy of the first version. The version itself would not do: a move back to it counts as a rollback, which holds rows and, after
    /// an approval, suspends the promotions.
    /// </summary>
    FirstVersion,

    /// <summary>A version that ignores its inputs.</summary>
    Constant,

    /// <summary>The application's rule.</summary>
    Rule,

    /// <summary>A model that has beaten the serving rule.</summary>
    Takeover,
}
