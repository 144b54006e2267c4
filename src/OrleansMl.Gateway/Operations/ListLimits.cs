using System.Buffers;
using System.Text;
using static System.FormattableString;

namespace OrleansMl.Gateway.Operations;

/// <summary>
/// The limits on the lists of every request, which are checked before it is parsed. A limit in bytes is not enough, because a value of two
/// bytes can take a hundred times that in memory. Routes have lower limits of their own, which they check afterwards.
/// </summary>
internal static class ListLimits
{
    /// <summary>The most items of a list or an object.</summary>
    public const int MaxItems = 200_000;

    /// <summary>The most items of all lists and objects of a request, apart from those inside rows.</summary>
    public const int MaxTotalItems = 2_000_000;

    /// <summary>The most items of a list inside a row. A flat image of a million pixels fits.</summary>
    public const int MaxItemsInRow = 4_000_000;

    // The default of Gateway:MaxInstances. No route takes more rows, and their cells are not counted.
    private const int MaxRows = 10_000;

    // Every parser rejects deeper nesting where it begins.
    private const int MaxDepth = 128;
    private const int MaxNameBytes = 60;

    private static readonly SearchValues<byte> QuoteOrEscape = SearchValues.Create("\"\\"u8);

    /// <summary>Checks JSON without allocating. Its syntax is left to the parser, because some routes accept more than JSON, such as NaN.</summary>
    /// <param name="maxInstances">The limit on the rows of a prediction, which an operator may have set above <see cref="MaxItems"/>.</param>
    /// <exception cref="RequestException">400: a list is too long.</exception>
    public static void Check(ReadOnlySpan<byte> json, BodyContent content, int maxInstances)
    {
        var maxItems = Math.Max(MaxItems, maxInstances);
        if (content is BodyContent.Opaque || json.Count((byte)',') < maxItems)
            return;

        var maxRows = Math.Max(MaxRows, maxInstances);
        Span<Level> levels = stackalloc Level[MaxDepth];
        var depth = -1;
        var total = 0L;
        Range text = default;
        for (var i = 0; i < json.Length; i++)
        {
            switch (json[i])
            {
                case (byte)'"':
                    var start = i + 1;
                    i = FindClosingQuote(json, start);
                    text = start..i;
                    break;
                case (byte)'[' or (byte)'{':
                    if (++depth == MaxDepth)
                        return;

                    var parent = depth == 0 ? default : levels[depth - 1];
                    if (
                        content is BodyContent.Rows
                        && parent is { IsList: true, IsInRow: false }
                        && parent.Items > maxRows
                    )
                        throw TooLong(NameOf(json[parent.Name]), maxRows);

                    levels[depth] = new(
                        Name: parent.IsList ? parent.Name : text,
                        IsList: json[i] == '[',
                        IsInRow: content is BodyContent.Rows && (parent.IsList || parent.IsInRow)
                    );
                    goto case (byte)',';
                case (byte)',' when depth < 0:
                    break;
                case (byte)',':
                    ref var level = ref levels[depth];
                    var limit = level.IsInRow ? MaxItemsInRow : maxItems;
                    if (++level.Items > limit)
                        throw TooLong(NameOf(json[level.Name]), limit);
                    if (!level.IsInRow && ++total > Math.Max(MaxTotalItems, maxItems))
                        throw TooManyInAll();
                    break;
                case (byte)']' or (byte)'}' when depth >= 0:
                    depth--;
                    break;
            }
        }
    }

    public static RequestException TooLong(string name, int limit = MaxItems) =>
        RequestException.Invalid(
            Invariant(
                $"{name}: the list is too long; expected at most {limit:N0} items. Divide it among several requests."
            )
        );

    public static RequestException TooManyInAll() =>
        RequestException.Invalid(
            Invariant(
                $"The lists of the request are too long; expected at most {MaxTotalItems:N0} items in all. Divide them among several requests."
            )
        );

    private static int FindClosingQuote(ReadOnlySpan<byte> json, int position)
    {
        while (
            position < json.Length
            && json[position..].IndexOfAny(QuoteOrEscape) is >= 0 and var found
        )
        {
            position += found;
            if (json[position] == '"')
                return position;
            position += 2;
        }

        return json.Length;
    }

    private static string NameOf(ReadOnlySpan<byte> key) =>
        key.IsEmpty ? "body" : Encoding.UTF8.GetString(key[..Math.Min(key.Length, MaxNameBytes)]);

    /// <summary>An open list or object.</summary>
    /// <param name="Name">Where the nearest key above it is.</param>
    private record struct Level(Range Name, bool IsList, bool IsInRow)
    {
        public int Items { get; set; }
    }
}
