using System.Text.Json;

namespace OrleansMl.Gateway.Features;

/// <summary>A request in the format of Feast's feature server.</summary>
internal sealed record FeastBody
{
    /// <summary>Feature references such as <c>driver_stats:conv_rate</c>.</summary>
    public IReadOnlyList<string> Features { get; init; } = [];

    /// <summary>A model, for the features that it was trained on, or else a feature view.</summary>
    public string? FeatureService { get; init; }

    /// <summary>Each key's values, one per row.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<JsonElement>> Entities { get; init; } =
        new Dictionary<string, IReadOnlyList<JsonElement>>();

    /// <summary>Whether feature names begin with the view's name: <c>driver_stats__conv_rate</c>.</summary>
    public bool FullFeatureNames { get; init; }
}
