using System.Globalization;
using OrleansMl.Contracts;

namespace OrleansMl.Core.Events;

/// <summary>An event's place in its topic; as text <c>PARTITION-POSITION</c>.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Position">The place there.</param>
public readonly record struct EventPosition(int Partition, long Position)
{
    /// <summary>Reads the text.</summary>
    /// <exception cref="InvalidInputException">It is none.</exception>
    public static EventPosition Parse(string text)
    {
        var parts = text?.Split('-') ?? [];
        return
            parts.Length == 2
            && int.TryParse(parts[0], NumberStyles.None, null, out var partition)
            && long.TryParse(parts[1], NumberStyles.None, null, out var position)
            ? new(partition, position)
            : throw new InvalidInputException(
                $"'{text}' is not a valid dead letter ID: expected PARTITION-POSITION, for example 3-1041."
            );
    }

    /// <inheritdoc/>
    public override string ToString() => $"{Partition}-{Position}";
}
