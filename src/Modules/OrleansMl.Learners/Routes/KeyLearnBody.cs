using System.ComponentModel;
using System.Text.Json;

namespace OrleansMl.Learners.Routes;

[Description("An event of one key.")]
internal sealed record KeyLearnBody
{
    /// <summary>The key: a string or a number, or an array of them for several fields.</summary>
    public required JsonElement Key { get; init; }

    /// <summary>An object with the model's inputs and the actual value, or with a detector's time and value.</summary>
    public required JsonElement Data { get; init; }

    [Description("The event's ID. Without one, a repeated request is learned twice.")]
    public string? Id { get; init; }
}
