using OrleansMl.Contracts.Documents;

namespace OrleansMl.Services.Features;

/// <summary>The ask to publish feature views.</summary>
public sealed record PublishDocument
{
    /// <summary>Which.</summary>
    [Key("The feature views whose latest data is published for serving.", Unset = "all")]
    [Count(0, 1_000)]
    [Text("a feature view's name", 100, "^[a-z0-9][a-z0-9._-]*$")]
    public IReadOnlyList<string> Views { get; init; } = [];
}
