namespace OrleansMl.Client.Serving.Typed;

/// <summary>Collects the caveats of one request's rows. Most requests have none, and then it holds nothing.</summary>
internal sealed class RowNotes
{
    private Dictionary<int, List<string>>? _byRow;
    private Dictionary<string, string>? _bySubject;

    /// <summary>The first note about each subject; null if there are no notes.</summary>
    public IReadOnlyDictionary<string, string>? BySubject => _bySubject;

    /// <param name="subject">The same for all notes of one kind about one property, whatever its value.</param>
    public void Add(int row, string subject, string note)
    {
        _bySubject ??= new(StringComparer.Ordinal);
        _bySubject.TryAdd(subject, note);
        _byRow ??= [];
        if (!_byRow.TryAdd(row, [note]))
            _byRow[row].Add(note);
    }

    public string[] Of(int row) =>
        _byRow?.GetValueOrDefault(row) is { } notes ? [.. notes.Distinct()] : [];
}
