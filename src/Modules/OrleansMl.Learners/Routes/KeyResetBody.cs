using System.Text.Json;

namespace OrleansMl.Learners.Routes;

/// <summary>Names a key that is to forget its events.</summary>
internal sealed record KeyResetBody
{
    /// <summary>The key: a string or a number, or an array of them for several fields.</summary>
    public required JsonElement Key { get; init; }

    /// <summary>An ID that makes a repeated request have no further effect.</summary>
    public string? Id { get; init; }
}
