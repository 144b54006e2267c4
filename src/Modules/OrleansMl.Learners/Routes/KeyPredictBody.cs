using System.ComponentModel;
using System.Text.Json;

namespace OrleansMl.Learners.Routes;

[Description("Asks for the predictions of one key.")]
internal sealed record KeyPredictBody
{
    /// <summary>The key: a string or a number, or an array of them for several fields.</summary>
    public required JsonElement Key { get; init; }

    [Description(
        "1 to 1,000 objects with the model's inputs, or with a detector's time and value."
    )]
    public required IReadOnlyList<JsonElement> Instances { get; init; }

    [Description("Whether each prediction lists the parts that add up to it.")]
    public bool Explain { get; init; }
}
