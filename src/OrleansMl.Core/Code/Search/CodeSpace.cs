using System.Text.Json.Nodes;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Search;

namespace OrleansMl.Core.Code.Search;

/// <summary>A script or notebook task in which some parameters have several values to try.</summary>
public sealed class CodeSpace
{
    private const string Key = "parameters";
    private readonly MappingNode _task;
    private readonly ValueRule _rule;

    private CodeSpace(string kind, MappingNode task, ValueRule rule, SearchSpace parameters)
    {
        Kind = kind;
        _task = task;
        _rule = rule;
        Parameters = parameters;
    }

    /// <summary>The kind of the trials' tasks.</summary>
    public string Kind { get; }

    /// <summary>The task with a value from the middle of each range.</summary>
    public CodeDocument Example => Read(new Dictionary<string, string>());

    /// <summary>The parameters, with their ranges and choices.</summary>
    internal SearchSpace Parameters { get; }

    /// <summary>Writes the document of a trial's task.</summary>
    /// <param name="values">The sampled values as YAML, by parameter.</param>
    /// <param name="datasets">The dataset versions that all trials use, by file name.</param>
    public string Write(
        IReadOnlyDictionary<string, string> values,
        IReadOnlyDictionary<string, string> datasets
    )
    {
        ArgumentNullException.ThrowIfNull(datasets);
        if (datasets.Count == 0)
            return DocumentWriter.Write(With(values));

        var pinned = new MappingNode(
            1,
            1,
            [
                .. datasets.Select(file =>
                    KeyValuePair.Create(Text(file.Key), (DocumentNode)Text(file.Value))
                ),
            ]
        );
        return DocumentWriter.Write(
            (MappingNode)DocumentWriter.Put(With(values), "datasets", pinned)
        );

        static ScalarNode Text(string text) => new(1, 1, text, Quoted: true);
    }

    /// <summary>Returns all parameters of a trial.</summary>
    public JsonObject? GetParameters(IReadOnlyDictionary<string, string> values) =>
        Read(values).Parameters;

    /// <summary>Reads a task with ranges and choices; null when errors were reported.</summary>
    internal static CodeSpace? Read(
        string kind,
        MappingNode task,
        ValueRule rule,
        string path,
        DocumentParseContext reading
    )
    {
        var given = task.Find(Key) as MappingNode ?? new MappingNode(task.Line, task.Column, []);
        if (SearchSpace.Read(given, $"{path}.{Key}", reading) is not { } parameters)
            return null;

        if (parameters.Dimensions.Count == 0)
        {
            reading.Report(
                given,
                $"{path}.{Key}",
                "expected at least one parameter to search, such as lr: { from: 0.001, to: 0.1, scale: log } or depth: { choices: [2, 4] }."
            );
            return null;
        }

        // A dimension's path could not distinguish such a name from a nested mapping.
        if (FindAmbiguousKey(given) is { } name)
        {
            reading.Report(
                name,
                $"{path}.{Key}",
                $"a search does not support '.', '[' or ']' in the name '{name.Text}'; rename the parameter."
            );
            return null;
        }

        var space = new CodeSpace(kind, task, rule, parameters);
        return rule.Read(space.With(new Dictionary<string, string>()), path, reading) is null
            ? null
            : space;
    }

    private static ScalarNode? FindAmbiguousKey(MappingNode mapping) =>
        mapping
            .Entries.Select(entry =>
                entry switch
                {
                    { Value: ScalarNode } => null,
                    _ when entry.Key.Text.AsSpan().ContainsAny(".[]") => entry.Key,
                    { Value: MappingNode inner } => FindAmbiguousKey(inner),
                    _ => null,
                }
            )
            .FirstOrDefault(key => key is not null);

    private CodeDocument Read(IReadOnlyDictionary<string, string> values) =>
        (CodeDocument)_rule.Read(With(values), "", new DocumentParseContext(new DocumentLimits()))!;

    private MappingNode With(IReadOnlyDictionary<string, string> values) =>
        (MappingNode)DocumentWriter.Put(_task, Key, Parameters.Fill(values));
}
