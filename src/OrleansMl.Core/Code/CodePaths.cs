using System.Text.Json;
using System.Text.RegularExpressions;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Code;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Code;

/// <summary>
/// The places where a flow or search names its code by a local path. A client uploads those files and pins the document to their
/// content, so that later edits do not change what the cluster runs.
/// </summary>
public sealed partial class CodePaths
{
    private const string Key = "code";
    private static readonly string[] TaskKinds = [ScriptDocument.Kind, NotebookTasks.Kind];

    private readonly string _text;
    private readonly List<MappingNode> _tasks;

    private CodePaths(string text, IEnumerable<MappingNode> tasks)
    {
        var all = tasks.DistinctBy(task => (task.Line, task.Column)).ToList();
        _text = text;
        RunsCode = all.Count > 0;
        _tasks = all.FindAll(task =>
            task.Find(Key) is ScalarNode { IsNull: false } code && IsPath(code.Text)
        );
    }

    /// <summary>Whether the document has a script or notebook.</summary>
    public bool RunsCode { get; }

    /// <summary>The distinct paths, as written.</summary>
    public IReadOnlyList<string> Paths => [.. _tasks.Select(task => PathOf(task).Text).Distinct()];

    /// <summary>Finds the paths of a flow or search. An invalid document has none; the cluster reports its errors.</summary>
    public static CodePaths Find(string document)
    {
        var limits = new DocumentLimits();
        if (
            DocumentReader.Read(document, limits, new DocumentParseContext(limits))
            is not MappingNode root
        )
            return new CodePaths(document, []);

        return new CodePaths(
            document,
            root.Find("steps") is MappingNode steps
                ? steps.Entries.Select(step => step.Value).OfType<MappingNode>().SelectMany(InStep)
                : InSearch(root)
        );
    }

    /// <summary>Returns the document with each path replaced, and with the file's name as <c>entry</c> where that is missing. Comments are kept.</summary>
    /// <param name="uploads">The ID of each path's upload.</param>
    /// <exception cref="InvalidInputException">A path spans lines or uses escapes.</exception>
    public string Pin(IReadOnlyDictionary<string, string> uploads)
    {
        ArgumentNullException.ThrowIfNull(uploads);

        var edits = _tasks
            .Select(PathOf)
            .Distinct()
            .Select(path => (Start: FindText(path), path.Text.Length, Text: uploads[path.Text]))
            .Concat(_tasks.Where(task => task.Find("entry") is null).Select(InsertEntry));
        return edits
            .OrderByDescending(edit => edit.Start)
            .Aggregate(_text, (text, edit) =>
                text.Remove(edit.Start, edit.Length).Insert(edit.Start, edit.Text)
            );
    }

    private (int Start, int Length, string Text) InsertEntry(MappingNode task)
    {
        var key = task.Entries.First(entry => entry.Key.Text == Key).Key;
        var name = Path.GetFileName(PathOf(task).Text);
        var entry = Path.GetExtension(name) is ".py" or ".cs" or ".ipynb" ? name : "main.py";
        var separator = FlowMapping().IsMatch(_text.AsSpan(OffsetOf(task)))
            ? ", "
            : $"\n{new string(' ', key.Column - 1)}";
        return (OffsetOf(key), 0, $"entry: {JsonSerializer.Serialize(entry)}{separator}");
    }

    private int FindText(ScalarNode path)
    {
        var offset = OffsetOf(path);
        var start = _text.IndexOf(path.Text, offset, StringComparison.Ordinal);
        return start >= 0 && !_text.AsSpan(offset..start).Contains('\n')
            ? start
            : throw new InvalidInputException(
                $"line {path.Line}: the 'code' path '{path.Text}' must be written on one line and without escape sequences."
            );
    }

    private int OffsetOf(DocumentNode node) =>
        Math.Min(
            _text.Length,
            _text.Split('\n').Take(node.Line - 1).Sum(line => line.Length + 1) + node.Column - 1
        );

    private static ScalarNode PathOf(MappingNode task) => (ScalarNode)task.Find(Key)!;

    private static bool IsPath(string code) =>
        code.Length > 0
        && !code.StartsWith("sha256:", StringComparison.Ordinal)
        && !code.Contains("${", StringComparison.Ordinal);

    private static IEnumerable<MappingNode> InStep(MappingNode step) =>
        ((step.Find("do") as ScalarNode)?.Text, step.Find("with")) switch
        {
            (CodeSearchState.Kind, MappingNode search) => InSearch(search),
            ({ } kind, MappingNode task) when TaskKinds.Contains(kind) => [task],
            _ => [],
        };

    private static IEnumerable<MappingNode> InSearch(MappingNode search) =>
        TaskKinds.Select(search.Find).OfType<MappingNode>();

    [GeneratedRegex(@"^(&\S+\s+)?\{")]
    private static partial Regex FlowMapping();
}
