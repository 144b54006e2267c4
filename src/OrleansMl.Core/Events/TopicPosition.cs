using System.Diagnostics.CodeAnalysis;
using System.Globalization;

namespace OrleansMl.Core.Events;

/// <summary>The next position in each partition of a topic, formatted as comma-separated numbers.</summary>
public sealed record TopicPosition(IReadOnlyList<long> Next)
{
    private const char Separator = '@';

    /// <summary>
    /// In a reader's cursor, the latest time of publication before the position, in ticks. A rollback of the database issues positions again,
    /// and their new events are recognized by their later times. It follows the numbers after an <c>@</c>.
    /// </summary>
    public long? Watermark { get; init; }

    /// <summary>Returns the position after an event.</summary>
    public TopicPosition After(LoggedEvent passed)
    {
        ArgumentNullException.ThrowIfNull(passed);
        var next = Next.ToArray();
        next[passed.Partition] = passed.Position + 1;
        return new(next)
        {
            Watermark = Watermark is { } ticks
                ? Math.Max(ticks, passed.PublishedAt.UtcTicks)
                : null,
        };
    }

    public static bool TryParse(string text, [NotNullWhen(true)] out TopicPosition? position)
    {
        ArgumentNullException.ThrowIfNull(text);
        position = null;
        var halves = text.Split(Separator, 2);
        long? watermark = null;
        if (halves is [_, var written])
        {
            if (
                !long.TryParse(
                    written,
                    NumberStyles.None,
                    CultureInfo.InvariantCulture,
                    out var ticks
                )
            )
                return false;
            watermark = ticks;
        }

        var parts = halves[0].Split(',');
        var next = new long[parts.Length];
        for (var i = 0; i < parts.Length; i++)
        {
            if (
                !long.TryParse(
                    parts[i],
                    NumberStyles.None,
                    CultureInfo.InvariantCulture,
                    out next[i]
                )
            )
                return false;
        }
        position = new TopicPosition(next) { Watermark = watermark };
        return true;
    }

    /// <inheritdoc/>
    public override string ToString() =>
        Watermark is null
            ? string.Join(',', Next)
            : FormattableString.Invariant($"{string.Join(',', Next)}{Separator}{Watermark}");

    /// <inheritdoc/>
    public bool Equals(TopicPosition? other) =>
        other is not null && Next.SequenceEqual(other.Next) && Watermark == other.Watermark;

    /// <inheritdoc/>
    public override int GetHashCode() =>
        Next.Count == 0 ? 0 : HashCode.Combine(Next.Count, Next[0]);
}
