using System.Globalization;
using OrleansMl.Updates.Values;

namespace OrleansMl.Core.Training.Evaluators;

/// <summary>The true value of one row, as a dataset or a caller gives it.</summary>
/// <param name="Label">A class, a boolean, a number as text, or spans as JSON.</param>
/// <param name="Number">A number.</param>
public readonly record struct GroundTruth(string? Label, double? Number)
{
    /// <summary>The values of a vector target; otherwise empty.</summary>
    internal ReadOnlyMemory<double> Vector { get; init; }

    /// <summary>Returns the value as text; null if it is missing.</summary>
    public string? AsText() => Label ?? Number?.ToString("R", CultureInfo.InvariantCulture);

    /// <summary>Returns the value as a finite number; null if it is anything else.</summary>
    public double? AsNumber()
    {
        var isParsed = double.TryParse(
            Label,
            NumberStyles.Float,
            CultureInfo.InvariantCulture,
            out var parsed
        );
        var number = Number ?? (isParsed ? parsed : double.NaN);
        return double.IsFinite(number) ? number : null;
    }

    /// <summary>Like <see cref="AsNumber"/>, but also reads the words for true and false, as 1 and 0.</summary>
    public double? AsGrade() =>
        AsNumber()
        ?? (
            Label is not null && BooleanText.Read(Label) is { } flag ? Convert.ToDouble(flag) : null
        );
}
