using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Training;

/// <summary>A training run's id, chosen by the submitter. Submitting the same id twice creates one run.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.TrainingRunId")]
[JsonConverter(typeof(ParsableJsonConverter<TrainingRunId>))]
public readonly record struct TrainingRunId : IParsable<TrainingRunId>
{
    /// <summary>Creates an id from a valid resource name.</summary>
    /// <exception cref="FormatException">The string violates the rules of <see cref="ResourceName"/>.</exception>
    public TrainingRunId(string value) => Value = ResourceName.Check(value, "training run");

    /// <summary>The id as a string.</summary>
    [Id(0)]
    public string Value { get; }

    /// <summary>Parses an id.</summary>
    /// <exception cref="FormatException">The string violates the rules of <see cref="ResourceName"/>.</exception>
    public static TrainingRunId Parse(string s, IFormatProvider? provider = null) => new(s);

    /// <summary>Parses an id; returns false if the string is not a valid id.</summary>
    public static bool TryParse(
        [NotNullWhen(true)] string? s,
        IFormatProvider? provider,
        out TrainingRunId result
    )
    {
        var valid = ResourceName.IsValid(s);
        result = valid ? new TrainingRunId(s!) : default;
        return valid;
    }

    /// <inheritdoc/>
    public override string ToString() => Value;
}
