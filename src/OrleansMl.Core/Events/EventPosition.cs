using System.Globalization;
using OrleansMl.Contracts;

namespace OrleansMl.Core.Events;

/// <summary>An event's position in its topic, formatted as <c>PARTITION-POSITION</c>.</summary>
public readonly record struct EventPosition(int Partition, long Position)
{
    /// <exception cref="InvalidInputException">The text is not a valid position.</exception>
    public static EventPosition Parse(string text)
    {
        var parts = text?.Split('-') ?? [];
        return
            parts.Length == 2
            && int.TryParse(
                parts[0],
                NumberStyles.None,
                CultureInfo.InvariantCulture,
                out var partition
            )
            && long.TryParse(
                parts[1],
                NumberStyles.None,
                CultureInfo.InvariantCulture,
                out var position
            )
            ? new(partition, position)
            : throw new InvalidInputException(
                $"'{text}' is not a valid dead letter ID: expected PARTITION-POSITION, for example 3-1041."
            );
    }

    /// <inheritdoc/>
    public override string ToString() => $"{Partition}-{Position}";
}
