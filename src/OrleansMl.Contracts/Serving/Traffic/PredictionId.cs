using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>
/// Identifies a prediction made under a traffic policy, so that its outcome can be reported later. A prediction ID has the format
/// <c>version-experiment-milliseconds-number</c>, with the last two parts in hexadecimal, for example
/// <c>7-3-19ab3c4d5e6-9f3a01c2b4d5e6f7</c>. The number is signed for the model, so an ID cannot be forged or guessed.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.PredictionId")]
[JsonConverter(typeof(ParsableJsonConverter<PredictionId>))]
public readonly record struct PredictionId : IParsable<PredictionId>
{
    /// <summary>Creates an ID.</summary>
    /// <param name="version">The model version that made the prediction, 1 or more.</param>
    /// <param name="experiment">The number of the traffic experiment, 0 or more.</param>
    /// <param name="milliseconds">The Unix time in milliseconds; 0 or more.</param>
    /// <param name="number">A number that makes the ID unique.</param>
    public PredictionId(int version, long experiment, long milliseconds, ulong number)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(version, 1);
        ArgumentOutOfRangeException.ThrowIfNegative(experiment);
        ArgumentOutOfRangeException.ThrowIfNegative(milliseconds);
        Version = version;
        Experiment = experiment;
        Milliseconds = milliseconds;
        Number = number;
    }

    /// <summary>The version that made the prediction.</summary>
    [Id(0)]
    public int Version { get; }

    /// <summary>The number of the traffic experiment that selected the model version.</summary>
    [Id(1)]
    public long Experiment { get; }

    /// <summary>The time of the prediction, in Unix milliseconds.</summary>
    [Id(2)]
    public long Milliseconds { get; }

    /// <summary>A number that makes the ID unique.</summary>
    [Id(3)]
    public ulong Number { get; }

    /// <summary>Whether this is the default value, which identifies no prediction.</summary>
    public bool IsNone => Version == 0;

    /// <summary>Parses an ID.</summary>
    /// <exception cref="FormatException">The string is not a valid ID.</exception>
    public static PredictionId Parse(string s, IFormatProvider? provider = null) =>
        TryParse(s, provider, out var id)
            ? id
            : throw new FormatException(
                $"'{s}' is not a prediction id: expected the format VERSION-EXPERIMENT-MILLISECONDS-NUMBER, for example 7-3-19ab3c4d5e6-9f3a01c2b4d5e6f7."
            );

    /// <summary>Parses an ID; returns false if the string is not a valid ID.</summary>
    public static bool TryParse(
        [NotNullWhen(true)] string? s,
        IFormatProvider? provider,
        out PredictionId result
    )
    {
        result = default;
        if (s is null || s.Length > 80)
            return false;
        var text = s.AsSpan();
        Span<Range> parts = stackalloc Range[5];
        if (
            text.Split(parts, '-') != 4
            || !int.TryParse(
                text[parts[0]],
                NumberStyles.None,
                CultureInfo.InvariantCulture,
                out var version
            )
            || version < 1
            || !long.TryParse(
                text[parts[1]],
                NumberStyles.None,
                CultureInfo.InvariantCulture,
                out var experiment
            )
            || !long.TryParse(
                text[parts[2]],
                NumberStyles.AllowHexSpecifier,
                CultureInfo.InvariantCulture,
                out var milliseconds
            )
            || milliseconds < 0
            || milliseconds > MaxMilliseconds
            || !ulong.TryParse(
                text[parts[3]],
                NumberStyles.AllowHexSpecifier,
                CultureInfo.InvariantCulture,
                out var number
            )
        )
            return false;
        result = new PredictionId(version, experiment, milliseconds, number);
        return true;
    }

    /// <inheritdoc/>
    public override string ToString() => $"{Version}-{Experiment}-{Milliseconds:x}-{Number:x16}";

    // The end of year 9999, the latest representable date.
    private const long MaxMilliseconds = 253_402_300_799_999;
}
