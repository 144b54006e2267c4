using System.Globalization;
using System.Numerics;
using System.Text.RegularExpressions;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Lakes;
using OrleansMl.Data.Datasets.Parquet;

namespace OrleansMl.Data.Datasets.Lakes.Delta;

/// <summary>Maps Delta Lake's types, and parses partition values.</summary>
internal static partial class DeltaTypes
{
    private const long NanosecondsPerMicrosecond = 1_000;

    /// <summary>Returns how the result of <see cref="Parse"/> is stored; null if a column cannot have the type.</summary>
    public static ParquetType? Of(string type) =>
        type switch
        {
            "string" or "binary" => new(ColumnKind.Text),
            "void" => new(ColumnKind.Text) { IsEmpty = true },
            "byte" or "short" or "integer" or "long" => new(ColumnKind.Integer),
            "float" or "double" => new(ColumnKind.Number),
            "boolean" => new(ColumnKind.Boolean),
            "date" or "timestamp" or "timestamp_ntz" => new(
                ColumnKind.Date,
                ParquetCoding.Timestamp
            )
            {
                Unit = NanosecondsPerMicrosecond,
            },
            _ when DecimalType().Match(type) is { Success: true } match => OfDecimal(
                int.Parse(match.Groups["scale"].ValueSpan, CultureInfo.InvariantCulture)
            ),
            [.., '[', ']']
                when Of(type.TrimEnd('[', ']'))
                    is {
                        Kind: ColumnKind.Integer or ColumnKind.Number or ColumnKind.Boolean,
                        Coding: ParquetCoding.Plain,
                    } => new(ColumnKind.Tensor),
            _ => null,
        };

    /// <summary>Returns a string, a long (microseconds for dates), a double, a bool, an unscaled decimal as a BigInteger, or null.</summary>
    /// <param name="file">The file's name in messages.</param>
    /// <exception cref="InvalidInputException">The text is not a value of the field's type.</exception>
    public static object? Parse(DeltaField field, string? text, string file)
    {
        if (string.IsNullOrEmpty(text))
            return null;

        var culture = CultureInfo.InvariantCulture;
        var number = text.EndsWith("inf", StringComparison.Ordinal) ? text + "inity" : text;
        var value = Of(field.Type) switch
        {
            { Coding: ParquetCoding.Decimal, Scale: var scale } => ParseDecimal(text, scale),
            { Kind: ColumnKind.Text } => text,
            { Kind: ColumnKind.Integer } when long.TryParse(text, culture, out var integer) =>
                integer,
            { Kind: ColumnKind.Number }
                when double.TryParse(number, NumberStyles.Float, culture, out var real) =>
                field.Type is "float" ? (float)real : real,
            { Kind: ColumnKind.Boolean } when bool.TryParse(text, out var flag) => flag,
            { Kind: ColumnKind.Date } when DatasetDates.TryParse(text, out var time) => time,
            _ => (object?)null,
        };
        return value
            ?? throw new InvalidInputException(
                $"{file}: expected a value of type {field.Type} for partition column '{field.Name}', got '{text}'."
            );
    }

    private static ParquetType OfDecimal(int scale) =>
        new(scale == 0 ? ColumnKind.Integer : ColumnKind.Number, ParquetCoding.Decimal)
        {
            Scale = scale,
        };

    // Java writes small decimals with an exponent, and BigInteger parses any notation whose value is an integer.
    private static BigInteger? ParseDecimal(string text, int scale)
    {
        var culture = CultureInfo.InvariantCulture;
        var parts = text.Split('e', 'E');
        sbyte exponent = 0;
        return
            (parts.Length == 1 || sbyte.TryParse(parts[1], culture, out exponent))
            && BigInteger.TryParse(
                string.Create(culture, $"{parts[0]}e{exponent + scale}"),
                NumberStyles.Float,
                culture,
                out var unscaled
            )
            ? unscaled
            : null;
    }

    [GeneratedRegex(@"^decimal\( *[0-9]+ *, *(?<scale>[0-9]{1,2}) *\)\z")]
    private static partial Regex DecimalType();
}
