using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Services.Serving;

namespace OrleansMl.Services.Monitoring;

/// <summary>An alert state change awaiting publication.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.AlertNotice")]
internal sealed record AlertNotice
{
    /// <summary>True if raised, false if cleared.</summary>
    [Id(0)]
    public required bool Raised { get; init; }

    [Id(1)]
    public required AlertSnapshot Alert { get; init; }

    /// <summary>Whether the alert was active already, and has become critical.</summary>
    [Id(2)]
    public bool IsEscalation { get; init; }

    [System.Text.Json.Serialization.JsonIgnore]
    public string Change =>
        IsEscalation ? "escalated"
        : Raised ? "raised"
        : "cleared";
}
