using OrleansMl.Core.Datasets.Identity;

namespace OrleansMl.Labeling.Manual.Ledger;

/// <summary>An immutable view of a labeling's labels, by entry of a <see cref="RowIndex"/>.</summary>
public sealed class EntryLabels
{
    private readonly LabelMark[]?[] _marks;
    private readonly short[] _manual;
    private readonly List<KeyValuePair<RowId, LabelMark[]>> _absent = [];

    /// <summary>Joins the current manual labels to the rows.</summary>
    public EntryLabels(RowIndex index, IReadOnlyList<string> classes, LabelLedger ledger)
    {
        ArgumentNullException.ThrowIfNull(index);
        ArgumentNullException.ThrowIfNull(ledger);

        Index = index;
        Classes = classes;
        _marks = new LabelMark[index.Count][];
        _manual = new short[index.Count];
        Array.Fill(_manual, (short)-1);

        var numbers = classes.Index().ToDictionary(name => name.Item, name => (short)name.Index);
        foreach (var row in ledger.Rows)
        {
            var entry = index.Find(row.Key);
            if (entry < 0)
            {
                _absent.Add(row);
                continue;
            }

            _marks[entry] = row.Value;
            if (LabelMark.Resolve(row.Value) is { } label)
                _manual[entry] = numbers.GetValueOrDefault(label, (short)-1);
        }
    }

    public RowIndex Index { get; }

    /// <summary>The labeling's classes.</summary>
    public IReadOnlyList<string> Classes { get; }

    /// <summary>All entries, in their random order.</summary>
    public IEnumerable<int> Entries => Enumerable.Range(0, Index.Count);

    /// <summary>The marks of rows that this dataset version does not have.</summary>
    public IReadOnlyList<KeyValuePair<RowId, LabelMark[]>> Absent => _absent;

    /// <summary>Returns what people did with an entry.</summary>
    public LabelMark[] MarksOf(int entry) => _marks[entry] ?? [];

    /// <summary>Returns whether an entry has a manual label of a current class.</summary>
    public bool IsManual(int entry) => _manual[entry] >= 0;

    /// <summary>Returns an entry's class: its manual label, or else its known label, or -1.</summary>
    public int ClassOf(int entry) => IsManual(entry) ? _manual[entry] : Index.KnownOf(entry);

    /// <summary>Returns whether an entry's most frequent labels are tied.</summary>
    public bool IsTied(int entry) =>
        LabelMark.IsDisputed(MarksOf(entry)) && LabelMark.Resolve(MarksOf(entry)) is null;

    /// <summary>Returns whether a person skipped an entry, or gave it a label that is still a class.</summary>
    public bool IsDoneBy(int entry, string annotator)
    {
        foreach (var mark in MarksOf(entry))
            if (mark.Annotator == annotator && (mark.Label is null || Classes.Contains(mark.Label)))
                return true;
        return false;
    }
}
