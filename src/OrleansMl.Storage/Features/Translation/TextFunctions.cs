using OrleansMl.Storage.Features.Syntax;
using static System.FormattableString;

namespace OrleansMl.Storage.Features.Translation;

/// <summary>Translates string functions and operators.</summary>
internal static class TextFunctions
{
    private const int MaxReplacedLength = 1 << 20;

    /// <summary>Returns null if there is no such function.</summary>
    public static TypedSql? TryTranslate(string name, IReadOnlyList<TypedSql> arguments) =>
        (name, arguments) switch
        {
            ("lower" or "lcase", [var text]) => Lower(text),
            ("upper" or "ucase", [var text]) => Conversions
                .ToText(text)
                .Map<string>(SqlType.Text, ToUpper),
            ("length" or "len", [_]) => OnTexts(SqlType.Integer, "length", arguments),
            ("instr" or "strpos", [var text, var part]) => TextSearch.IsShort(part)
                ? OnTexts(SqlType.Integer, "instr", arguments)
                : TypedSql.Call<string>(
                    SqlType.Integer,
                    Conversions.ToText(text),
                    Conversions.ToText(part),
                    (a, b) => Find(a, b)
                ),
            ("glob", [var pattern, var text]) => SqliteFunctions.Translate(
                name,
                [.. Enumerable.Reverse(TextSearch.Guard(text, pattern))]
            ),
            ("unhex", [var text, var ignored]) => SqliteFunctions.Translate(
                name,
                TextSearch.Guard(text, ignored)
            ),
            ("trim" or "ltrim" or "rtrim", [var text, var letters]) => Excerpt(
                OnTexts(SqlType.Text, name, TextSearch.Guard(text, letters))
            ),
            ("trim" or "ltrim" or "rtrim", [_]) => Excerpt(OnTexts(SqlType.Text, name, arguments)),
            ("replace", [var text, var search, var replacement]) => Replace(
                text,
                search,
                replacement
            ),
            ("substr" or "substring", [_, _] or [_, _, _]) => Substring(name, arguments),
            ("left" or "right", [var text, var count]) => TypedSql.Call(
                SqlType.Text,
                [Conversions.ToText(text), Conversions.ToInteger(count, $"{name}()")],
                values => Edge((string)values[0]!, (long)values[1]!, fromLeft: name is "left")
            ),
            ("contains", [_, _]) => Test(arguments, (a, b) =>
                TextSearch.Checked(a, b).Contains(b, StringComparison.Ordinal)
            ),
            ("starts_with" or "prefix", [_, _]) => Test(arguments, (a, b) =>
                a.StartsWith(b, StringComparison.Ordinal)
            ),
            ("ends_with" or "suffix", [_, _]) => Test(arguments, (a, b) =>
                a.EndsWith(b, StringComparison.Ordinal)
            ),
            ("split_part", [var text, var separator, var index]) => TypedSql.Call(
                SqlType.Text,
                [
                    Conversions.ToText(text),
                    Conversions.ToText(separator),
                    Conversions.ToInteger(index, "split_part()"),
                ],
                values => SplitPart((string)values[0]!, (string)values[1]!, (long)values[2]!)
            ),
            ("concat", [_, ..]) or ("concat_ws", [_, _, ..]) => TypedSql.Native(
                SqlType.Text,
                name,
                [.. arguments.Select(argument => Casts.To(argument, SqlType.Text))]
            ),
            _ => null,
        };

    public static TypedSql Concatenate(TypedSql left, TypedSql right) =>
        Excerpt(
            TypedSql.Native(
                SqlType.Text,
                sql => $"{sql[0]} || {sql[1]}",
                Casts.To(left, SqlType.Text),
                Casts.To(right, SqlType.Text)
            )
        );

    public static TypedSql Lower(TypedSql text) =>
        Conversions.ToText(text).Map<string>(SqlType.Text, ToLower);

    /// <param name="name">like or ilike.</param>
    /// <param name="operands">The text, the pattern and an optional escape character.</param>
    public static TypedSql Like(string name, IReadOnlyList<TypedSql> operands)
    {
        Func<TypedSql, TypedSql> convert = name is "ilike" ? Lower : Conversions.ToText;
        var escape = operands.Count > 2 ? operands[2] : Translator.Literal("");
        if (operands[1].Value is string pattern && escape.Value is string character)
            LikePattern.IsMatch("", pattern, character);

        return TypedSql.Call(
            SqlType.Boolean,
            [convert(operands[0]), convert(operands[1]), convert(escape)],
            values =>
                LikePattern.IsMatch((string)values[0]!, (string)values[1]!, (string)values[2]!)
        );
    }

    public static TypedSql Glob(TypedSql text, TypedSql pattern) =>
        pattern.Value is string constant && constant.Contains("[!", StringComparison.Ordinal)
            ? throw new SqlExpressionException(
                "to negate a character class in GLOB, write [^…] instead of [!…]"
            )
            : OnTexts(
                SqlType.Boolean,
                "glob",
                [.. Enumerable.Reverse(TextSearch.Guard(text, pattern))]
            );

    private static TypedSql OnTexts(
        SqlType type,
        string function,
        IReadOnlyList<TypedSql> arguments
    ) => TypedSql.Native(type, function, [.. arguments.Select(Conversions.ToText)]);

    private static TypedSql Excerpt(TypedSql text) => text with { Traits = SqlTraits.NumericText };

    private static TypedSql Test(
        IReadOnlyList<TypedSql> arguments,
        Func<string, string, object?> test
    ) =>
        TypedSql.Call(
            SqlType.Boolean,
            Conversions.ToText(arguments[0]),
            Conversions.ToText(arguments[1]),
            test
        );

    // With an empty search string, SQLite ignores a NULL replacement and DuckDB returns NULL.
    private static TypedSql Replace(TypedSql text, TypedSql search, TypedSql replacement) =>
        Excerpt(
            TypedSql.Call(
                SqlType.Text,
                [
                    Conversions.ToText(text),
                    Conversions.ToText(search),
                    Conversions.ToText(replacement),
                ],
                values => Replace((string)values[0]!, (string)values[1]!, (string)values[2]!)
            )
        );

    private static string Replace(string text, string search, string replacement)
    {
        if (search.Length == 0)
            return text;

        var growth =
            (long)TextSearch.Checked(text, search).AsSpan().Count(search)
            * (replacement.Length - search.Length);
        return text.Length + growth <= MaxReplacedLength
            ? text.Replace(search, replacement, StringComparison.Ordinal)
            : throw new SqlExpressionException(
                Invariant($"replace() would return more than {MaxReplacedLength:N0} characters")
            );
    }

    private static TypedSql Substring(string name, IReadOnlyList<TypedSql> arguments) =>
        Excerpt(
            TypedSql.Call(
                SqlType.Text,
                [
                    Conversions.ToText(arguments[0]),
                    .. arguments.Skip(1).Select(bound => Position(bound, name)),
                ],
                values =>
                    Substring(
                        (string)values[0]!,
                        (long)values[1]!,
                        values.Length > 2 ? (long)values[2]! : uint.MaxValue
                    )
            )
        );

    // Stored expressions pass length(x) / 2, which SQLite truncates.
    private static TypedSql Position(TypedSql value, string name) =>
        Conversions
            .ToDouble(value, $"{name}()")
            .Map<double>(SqlType.Integer, each => checked((long)each));

    /// <summary>Positions start at 1; a negative one counts from the end, and a negative length goes backwards.</summary>
    private static string Substring(string text, long position, long length)
    {
        var start = position < 0 ? text.EnumerateRunes().Count() + position : position - 1;
        var end = checked(start + length);
        return Slice(text, Math.Min(start, end), Math.Max(start, end));
    }

    private static string Edge(string text, long count, bool fromLeft)
    {
        var length = text.EnumerateRunes().Count();
        var kept = count < 0 ? length + count : count;
        return fromLeft ? Slice(text, 0, kept) : Slice(text, checked(length - kept), length);
    }

    /// <summary>The code points from start up to end, as far as they exist.</summary>
    private static string Slice(string text, long start, long end) =>
        start < end ? text[OffsetOf(text, start)..OffsetOf(text, end)] : "";

    private static int OffsetOf(string text, long codePoints)
    {
        var offset = 0;
        for (var i = 0; i < codePoints && offset < text.Length; i++)
            offset += char.IsSurrogatePair(text, offset) ? 2 : 1;
        return offset;
    }

    private static int Find(string text, string part) =>
        TextSearch.Checked(text, part).IndexOf(part, StringComparison.Ordinal)
            is >= 0
                and var offset
            ? text[..offset].EnumerateRunes().Count() + 1
            : 0;

    private static string SplitPart(string text, string separator, long index)
    {
        var count =
            separator.Length == 0
                ? text.EnumerateRunes().Count()
                : TextSearch.Checked(text, separator).AsSpan().Count(separator) + 1;
        var position = index < 0 ? count + index : index - 1;
        if (separator.Length == 0)
            return Slice(text, position, position + 1);

        foreach (var part in text.AsSpan().Split(separator.AsSpan()))
        {
            if (position-- == 0)
                return text[part];
        }

        return "";
    }

    // .NET's invariant casing leaves out these mappings, which DuckDB applies.
    private static string ToLower(string text) => text.ToLowerInvariant().Replace('İ', 'i');

    private static string ToUpper(string text) =>
        text.ToUpperInvariant().Replace('ß', 'ẞ').Replace('ı', 'I').Replace('ſ', 'S');
}
