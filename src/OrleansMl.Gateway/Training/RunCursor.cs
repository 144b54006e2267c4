using System.Globalization;

namespace OrleansMl.Gateway.Training;

/// <summary>A position in a run's event stream: the last event ID, <c>sequence.step</c>. The sequence may restart when the run's grain moves; steps are stable.</summary>
/// <param name="Sequence">The last event's number.</param>
/// <param name="Step">The last step whose metrics were sent, or −1.</param>
internal readonly record struct RunCursor(long Sequence, long Step)
{
    public static RunCursor Start => new(-1, -1);

    /// <summary>Parses an event ID. Invalid input yields the start position.</summary>
    public static RunCursor Parse(string? text)
    {
        var dot = text?.IndexOf('.') ?? -1;
        return
            dot > 0
            && long.TryParse(text.AsSpan(0, dot), CultureInfo.InvariantCulture, out var sequence)
            && long.TryParse(text.AsSpan(dot + 1), CultureInfo.InvariantCulture, out var step)
            ? new RunCursor(sequence, step)
            : Start;
    }

    public override string ToString() => $"{Sequence}.{Step}";
}
