using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Training;

/// <summary>
/// A finding that casts doubt on a run's scores, such as target leakage. A promotion rule can test the number of warnings with a given
/// code, as in <c>warnings.target_leakage == 0</c>.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.TrainingWarning")]
public sealed record TrainingWarning
{
    /// <summary>The kind of finding; see <see cref="TrainingWarningCodes"/>.</summary>
    [Id(0)]
    public required string Code { get; init; }

    /// <summary>The dataset column that the finding is about; null if it concerns no single column.</summary>
    [Id(1)]
    public string? Column { get; init; }

    /// <summary>A message that describes the finding, the measurement that supports it, and how to fix the problem.</summary>
    [Id(2)]
    public required string Message { get; init; }

    /// <summary>The message without its advice on settings, for clients that have other names for them; null if it is not given separately.</summary>
    [Id(3)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Finding { get; init; }
}
