using System.Globalization;

namespace OrleansMl.Core.Documents;

/// <summary>A scalar, interpreted by the YAML 1.2 core schema. <paramref name="Quoted"/> scalars are always strings.</summary>
internal sealed record ScalarNode(int Line, int Column, string Text, bool Quoted)
    : DocumentNode(Line, Column)
{
    private const int ShownCharacters = 60;

    public override long Size => 1;

    public override int Depth => 0;

    public bool IsNull => !Quoted && Text is "" or "~" or "null" or "Null" or "NULL";

    public bool? Boolean =>
        Quoted ? null
        : Text is "true" or "True" or "TRUE" ? true
        : Text is "false" or "False" or "FALSE" ? false
        : null;

    /// <summary>The numeric value, including <c>.inf</c> and <c>.nan</c>, or null if the scalar is not a number.</summary>
    public double? Number
    {
        get
        {
            if (Quoted || Text.Length == 0)
                return null;
            if (Text.TrimStart('+', '-') is ".inf" or ".Inf" or ".INF")
                return Text[0] == '-' ? double.NegativeInfinity : double.PositiveInfinity;
            if (Text is ".nan" or ".NaN" or ".NAN")
                return double.NaN;
            // Allow only exponent letters: "Infinity" and "NaN" are strings in YAML.
            return
                Text.All(c => char.IsAsciiDigit(c) || c is '+' or '-' or '.' or 'e' or 'E')
                && double.TryParse(
                    Text,
                    NumberStyles.Float,
                    CultureInfo.InvariantCulture,
                    out var number
                )
                ? number
                : null;
        }
    }

    public bool IsText => Quoted || (!IsNull && Boolean is null && Number is null);

    public override string Kind =>
        IsNull ? "an empty value (omit the key to use the default)"
        : Quoted ? $"the string '{Shorten(Text)}'"
        : $"'{Shorten(Text)}'";

    private static string Shorten(string text) =>
        text.Length <= ShownCharacters ? text : text[..(ShownCharacters - 3)] + "...";
}
