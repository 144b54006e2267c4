using OrleansMl.Core.Datasets.Calendars;

namespace OrleansMl.Data.Datasets.Tables.Cells;

/// <summary>Finds a column's time zone from the offsets that its cells are written with.</summary>
internal sealed class UtcOffsets
{
    private const int MaxChanges = 64;

    private readonly List<(long Time, long Offset)> _changes = [];

    /// <summary>The offset of all cells so far; null if they differ, or there are none.</summary>
    public long? Only => _changes is [var only] ? only.Offset : null;

    public void Add(DateCell date)
    {
        if (
            _changes.Count < MaxChanges
            && (_changes.Count == 0 || _changes[^1].Offset != date.Offset)
        )
            _changes.Add(((date.DayFirst ?? date.MonthFirst)!.Value, date.Offset));
    }

    /// <summary>Returns a <see cref="LocalClock.Name"/>; null for UTC, and for cells from several zones.</summary>
    public string? FindZone()
    {
        if (_changes.TrueForAll(change => change.Offset == 0))
            return null;
        if (Only is null && LocalClock.FindChanging(HasOffsets) is { } clock)
            return clock.Name;

        var largest = _changes.Max(change => change.Offset);
        return _changes.TrueForAll(change =>
            largest - change.Offset <= TimeSpan.MicrosecondsPerHour
        )
            ? LocalClock.FormatOffset(largest)
            : null;
    }

    private bool HasOffsets(LocalClock clock) =>
        _changes.TrueForAll(change => clock.ToLocal(change.Time) == change.Time + change.Offset);
}
