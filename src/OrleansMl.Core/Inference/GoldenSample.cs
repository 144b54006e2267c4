using System.Text.Json;
using System.Text.Json.Serialization;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Core.Inference;

/// <summary>Raw inputs for a few rows and the trained model's outputs for them, stored as a JSON file next to the exported model.</summary>
/// <param name="Outputs">The trained model's outputs. A label output is omitted when two classes are nearly tied.</param>
public sealed record GoldenSample(
    IReadOnlyList<InferenceTensor> Inputs,
    IReadOnlyList<InferenceTensor> Outputs
)
{
    /// <summary>The most elements that a sample holds of a raw tensor.</summary>
    public const int MaxRawValues = 1 << 14;

    /// <summary>Whether the outputs are a graph's own tensors, which may be large and have any scale. The sample then holds only their first elements.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasRawOutputs { get; init; }

    /// <summary>Parses the output of <see cref="ToJson"/>.</summary>
    /// <exception cref="InvalidDataException">The JSON is not a golden sample.</exception>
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

    public byte[] ToJson() => JsonSerializer.SerializeToUtf8Bytes(this);
}
