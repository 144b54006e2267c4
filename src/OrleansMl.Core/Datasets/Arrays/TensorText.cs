using System.Buffers;
using System.Globalization;
using System.Text;

namespace OrleansMl.Core.Datasets.Arrays;

/// <summary>Reads and writes tensors as nested lists. It reads them as JSON, Python, NumPy and PostgreSQL print them.</summary>
public static class TensorText
{
    private static readonly SearchValues<char> Delimiters = SearchValues.Create("[]{}, \t\r\n");

    /// <summary>Returns whether a trimmed text starts and ends like a list of numbers or booleans.</summary>
    public static bool LooksLikeList(ReadOnlySpan<char> text) =>
        text is ['[', .., ']']
        && text.TrimStart("[ ")
            is [(>= '0' and <= '9') or '-' or ']' or 't' or 'f' or 'T' or 'F', ..];

    /// <summary>Parses a tensor. Booleans become 0 and 1.</summary>
    /// <returns>Null if the text is no tensor; the builder then has the problem.</returns>
    public static TensorCell? Parse(ReadOnlySpan<char> text, TensorBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Reset();
        text = text.Trim();
        if (text is not ['[' or '{', ..])
            builder.Reject("a value that is not a list");

        var awaitsElement = true;
        while (builder.Problem is null && !text.IsEmpty)
        {
            var length = text.IndexOfAny(Delimiters) is >= 0 and var end ? end : text.Length;
            if (length > 0)
                AddElement(text[..length], builder);
            else if (text[0] is '[' or '{')
                builder.Open();
            else if (text[0] is ']' or '}')
                builder.Close();
            else if (text[0] is ',' && awaitsElement)
                builder.Reject("a list with a missing element");

            if (!char.IsWhiteSpace(text[0]))
                awaitsElement = text[0] is '[' or '{' or ',';
            text = text[Math.Max(1, length)..];
            if ((builder.Depth == 0) != text.IsEmpty)
                builder.Reject("unbalanced brackets");
        }
        return builder.Build();
    }

    /// <summary>Returns a tensor as nested JSON arrays. Floats keep a decimal point, so that they are read back as floats.</summary>
    /// <param name="cell">The tensor.</param>
    /// <param name="maxElements">The number of elements after which the text ends with an ellipsis.</param>
    public static string Format(TensorCell cell, int maxElements = int.MaxValue)
    {
        ArgumentNullException.ThrowIfNull(cell);
        var text = new StringBuilder();
        var next = 0;
        Append(0);
        return text.ToString();

        void Append(int axis)
        {
            text.Append('[');
            for (var i = 0; i < cell.Shape[axis]; i++)
            {
                text.Append(i == 0 ? "" : ", ");
                if (next == maxElements)
                {
                    text.Append('…');
                    break;
                }

                if (axis + 1 < cell.Shape.Length)
                    Append(axis + 1);
                else
                    text.Append(FormatElement(cell, next++));
            }
            text.Append(']');
        }
    }

    private static string FormatElement(TensorCell cell, int index)
    {
        if (cell.Integers is { } integers)
            return integers[index].ToString(CultureInfo.InvariantCulture);

        var value = cell.Floats![index];
        var text = value.ToString("R", CultureInfo.InvariantCulture);
        return !float.IsFinite(value) ? "null"
            : text.AsSpan().ContainsAny('.', 'E') ? text
            : $"{text}.0";
    }

    private static void AddElement(ReadOnlySpan<char> text, TensorBuilder builder)
    {
        var culture = CultureInfo.InvariantCulture;
        if (long.TryParse(text, NumberStyles.AllowLeadingSign, culture, out var integer))
            builder.Add(integer);
        else if (bool.TryParse(text, out var flag))
            builder.Add(flag ? 1L : 0L);
        else if (!double.TryParse(text, NumberStyles.Float, culture, out var number))
            builder.Reject("a list with an element that is not a number");
        else if (!text.TrimStart("+-").ContainsAnyExceptInRange('0', '9'))
            builder.Reject("an integer that does not fit in 64 bits");
        else
            builder.Add(number);
    }
}
