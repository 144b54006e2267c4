using System.Globalization;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Datasets.Splitting;

/// <summary>Counts what a split by time or group did, and reports it in sentences. Not thread-safe.</summary>
/// <param name="policy">The policy with its new boundaries.</param>
/// <param name="schema">The dataset's columns.</param>
public sealed class SplitReport(SplitPolicy policy, IReadOnlyList<DatasetColumn> schema)
{
    private readonly double[] _first = [double.MaxValue, double.MaxValue, double.MaxValue];
    private readonly double[] _last = [double.MinValue, double.MinValue, double.MinValue];
    private readonly long[] _rows = new long[DatasetSplits.Names.Count];
    private double _lastExisting = double.MinValue;
    private long _movedToTraining;
    private long _missing;
    private long _older;

    /// <summary>Counts a row of the parent version. All of these come before the added rows.</summary>
    public void AddExisting(double? time, byte before, byte split)
    {
        Add(time, split);
        _lastExisting = Math.Max(_lastExisting, time ?? double.MinValue);
        if (before != DatasetSplits.Train && split == DatasetSplits.Train)
            _movedToTraining++;
    }

    /// <summary>Counts a shard of the parent version whose rows with a time all stay in one split.</summary>
    public void AddExisting(DatasetShard shard, byte split)
    {
        ArgumentNullException.ThrowIfNull(shard);
        if (shard.Times is not { } times || times.Missing == shard.Rows)
            return;
        AddExisting(times.First, split, split);
        AddExisting(times.Last, split, split);
    }

    /// <summary>Counts a row that the version adds.</summary>
    public void AddNew(double? time, SplitKey key, byte split)
    {
        Add(time, split);
        if (key == SplitKey.Missing)
            _missing++;
        if (time < _lastExisting)
            _older++;
    }

    /// <summary>Returns the sentences.</summary>
    /// <param name="statistics">The statistics of the whole version.</param>
    public IReadOnlyList<string> ToNotes(IReadOnlyList<SplitStatistics> statistics)
    {
        List<string> notes = [];
        if (policy is { Validation: 0, Test: 0 })
            return notes;

        if (policy.Time is not null)
            notes.Add($"split by time '{policy.Time}': {string.Join(", ", Ranges())}");
        if (policy.Group is not null)
            notes.Add($"all rows with the same '{policy.Group}' are in the same split");
        if (_movedToTraining > 0)
            notes.Add(
                $"former validation and test rows that are now training rows: {_movedToTraining:N0}"
            );
        if (_missing > 0)
            notes.Add(
                $"rows assigned to the training split because they{(policy is { Time: not null, Group: not null } ? " (or other rows of their group)" : "")} have no '{policy.Time ?? policy.Group}': {_missing:N0}"
            );
        var rule = policy.Group is null ? "its timestamp" : "the earliest timestamp of its group";
        if (_older > 0)
            notes.Add(
                $"warning: some appended rows ({_older:N0}) are older than the latest existing row ({Format(_lastExisting)}). Each of these rows was assigned to the split that covers {rule}."
            );

        var firstHeldOut = Math.Min(_first[DatasetSplits.Validation], _first[DatasetSplits.Test]);
        if (policy.Group is not null && _last[DatasetSplits.Train] > firstHeldOut)
            notes.Add(
                $"warning: the splits overlap in time. Rows with the same '{policy.Group}' form a group, and each group's earliest row decides the split for the whole group. Scores therefore measure performance on new groups, not on future rows. To evaluate forecasts for existing groups, import with the time column and without the group column."
            );

        foreach (
            var (split, fraction) in new[]
            {
                ("validation", policy.Validation),
                ("test", policy.Test),
            }
        )
        {
            if (fraction > 0 && !statistics.Any(s => s.Split == split))
                notes.Add(
                    $"warning: the {split} split is empty, because '{policy.Group ?? policy.Time}' has too few distinct values."
                );
        }
        return notes;
    }

    private void Add(double? time, byte split)
    {
        if (time is not { } value)
            return;
        _rows[split]++;
        _first[split] = Math.Min(_first[split], value);
        _last[split] = Math.Max(_last[split], value);
    }

    private IEnumerable<string> Ranges() =>
        DatasetSplits
            .Names.Index()
            .Where(split => _rows[split.Index] > 0)
            .Select(split =>
                $"{split.Item} {Format(_first[split.Index])} to {Format(_last[split.Index])}"
            )
            .DefaultIfEmpty("no row has a time");

    private string Format(double time) =>
        schema.First(column => column.Name == policy.Time).Kind is ColumnKind.Date
            ? DatasetDates.Format((long)time)
            : time.ToString(CultureInfo.InvariantCulture);
}
