using System.ComponentModel;
using System.Text.Json;

namespace OrleansMl.Learners.Routes;

[Description("Names a key that is to forget its events.")]
internal sealed record KeyResetBody
{
    /// <summary>The key: a string or a number, or an array of them for several fields.</summary>
    public required JsonElement Key { get; init; }

    [Description("An ID that makes a repeated request have no further effect.")]
    public string? Id { get; init; }
}
