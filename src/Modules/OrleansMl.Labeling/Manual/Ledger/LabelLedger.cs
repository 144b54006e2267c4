using OrleansMl.Contracts.Labeling.Manual;
using OrleansMl.Core.Datasets.Identity;

namespace OrleansMl.Labeling.Manual.Ledger;

/// <summary>The current manual labels of one labeling: the result of replaying its <see cref="ILabelLog"/>. Not thread-safe.</summary>
public sealed class LabelLedger
{
    private readonly Dictionary<RowId, LabelMark[]> _rows = [];

    // Most rows have one mark, of which there are few distinct ones: sharing them leaves only the dictionary entry per row.
    private readonly Dictionary<(string, string?, bool), LabelMark[]> _shared = [];

    /// <summary>The revision that has been replayed.</summary>
    public long Revision { get; set; }

    /// <summary>The marks of each row that has any. The arrays never change, so callers may keep them.</summary>
    public IReadOnlyDictionary<RowId, LabelMark[]> Rows => _rows;

    /// <summary>Applies an edit.</summary>
    public void Apply(LabelEdit edit)
    {
        var added = MarksAddedBy(edit);
        var marks = _rows.TryGetValue(edit.Row, out var earlier)
            ? [.. earlier.Where(mark => !Replaces(edit, mark)), .. added]
            : added;
        if (marks.Length == 0)
            _rows.Remove(edit.Row);
        else
            _rows[edit.Row] = marks;
    }

    /// <summary>Returns whether applying an edit would change anything.</summary>
    public bool IsChangedBy(LabelEdit edit)
    {
        var marks = _rows.GetValueOrDefault(edit.Row, []);
        return marks.FirstOrDefault(mark => Replaces(edit, mark))
            != MarksAddedBy(edit).FirstOrDefault();
    }

    private static bool Replaces(LabelEdit edit, LabelMark mark) =>
        edit.Action is LabelAction.Decide or LabelAction.Reopen
            ? mark.IsDecision
            : !mark.IsDecision && mark.Annotator == edit.Annotator;

    private LabelMark[] MarksAddedBy(LabelEdit edit)
    {
        if (edit.Action is LabelAction.Remove or LabelAction.Reopen)
            return [];

        var isDecision = edit.Action is LabelAction.Decide;
        var key = (edit.Annotator, edit.Label, isDecision);
        if (!_shared.TryGetValue(key, out var marks))
        {
            marks = [new LabelMark(edit.Annotator, edit.Label, isDecision)];
            _shared[key] = marks;
        }
        return marks;
    }
}
