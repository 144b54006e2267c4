namespace OrleansMl.Core.Documents;

/// <summary>Collects errors and key positions while a document is parsed.</summary>
internal class DocumentParseContext(
    DocumentLimits limits,
    IReadOnlyDictionary<string, (int Line, int Column)>? places = null
)
{
    private readonly List<DocumentError> _errors = [];
    private readonly Dictionary<string, (int Line, int Column)> _positions = new(
        places ?? NoPositions
    );
    private static readonly Dictionary<string, (int Line, int Column)> NoPositions = [];
    private int _unlisted;

    public DocumentLimits Limits => limits;

    /// <summary>What the document is expected to be.</summary>
    public string Expected { get; init; } = "a mapping of keys";

    public bool Failed => _errors.Count > 0;

    public IReadOnlyDictionary<string, (int Line, int Column)> Places => _positions;

    public void RecordPosition(string path, DocumentNode node) =>
        _positions[path] = (node.Line, node.Column);

    /// <summary>Reports an error at a key's position, or at its mapping's if the key was omitted.</summary>
    public void ReportKey(string path, string key, string message)
    {
        var full = path.Length == 0 ? key : $"{path}.{key}";
        var (line, column) =
            _positions.TryGetValue(full, out var place) ? place
            : _positions.TryGetValue(path, out var outer) ? outer
            : (1, 1);
        Report(line, column, full, message);
    }

    /// <summary>Reports an error at a key given by its full path.</summary>
    public void ReportKey(string key, string message)
    {
        var dot = key.LastIndexOf('.');
        ReportKey(dot < 0 ? "" : key[..dot], key[(dot + 1)..], message);
    }

    /// <summary>Calls <see cref="ReportKey(string, string, string)"/> and returns null or false, for callers that cannot continue.</summary>
    public T? Reject<T>(string path, string key, string message)
    {
        ReportKey(path, key, message);
        return default;
    }

    public void Report(DocumentNode node, string path, string message) =>
        Report(node.Line, node.Column, path, message);

    /// <summary>Reports a key that is unknown or missing in the mapping at <paramref name="path"/>.</summary>
    public void ReportWrongKey(DocumentNode node, string path, string key, string message) =>
        Add(new DocumentError(node.Line, node.Column, path, message) { Key = key });

    public void Report(int line, int column, string path, string message) =>
        Add(new DocumentError(line, column, path, message));

    private void Add(DocumentError error)
    {
        if (_errors.Count < limits.MaxErrors)
            _errors.Add(error);
        else
            _unlisted++;
    }

    /// <summary>The errors in the document's order.</summary>
    public IReadOnlyList<DocumentError> Errors()
    {
        var errors = _errors.OrderBy(e => e.Line).ThenBy(e => e.Column).ToList();
        if (_unlisted > 0)
        {
            var last = errors[^1];
            errors.Add(
                new DocumentError(
                    last.Line,
                    last.Column,
                    "",
                    $"and {_unlisted:N0} more {(_unlisted == 1 ? "error that is" : "errors that are")} not listed."
                )
            );
        }
        return errors;
    }
}
