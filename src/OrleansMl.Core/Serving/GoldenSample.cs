using System.Text.Json;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Core.Serving;

/// <summary>Raw inputs for a few rows and what the trained model itself gave for them; a JSON file beside the exported model.</summary>
/// <param name="Inputs">All the model's inputs.</param>
/// <param name="Outputs">Outputs of the trained model; a label output is left out where two classes are too near to tell apart.</param>
public sealed record GoldenSample(
    IReadOnlyList<InferenceTensor> Inputs,
    IReadOnlyList<InferenceTensor> Outputs
)
{
    /// <summary>Reads what <see cref="ToJson"/> wrote.</summary>
    /// <exception cref="InvalidDataException">It is none.</exception>
    public static GoldenSample Parse(ReadOnlySpan<byte> json)
    {
        try
        {
            var sample = JsonSerializer.Deserialize<GoldenSample>(json);
            if (sample is { Inputs.Count: > 0, Outputs.Count: > 0 })
                return sample;
        }
        catch (JsonException error)
        {
            throw new InvalidDataException($"Invalid golden sample: {error.Message}", error);
        }
        throw new InvalidDataException(
            "The model's stored test example (golden sample) has no inputs or no outputs."
        );
    }

    /// <summary>The file's bytes.</summary>
    public byte[] ToJson() => JsonSerializer.SerializeToUtf8Bytes(this);
}
