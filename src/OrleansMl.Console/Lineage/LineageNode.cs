using System.Globalization;
using OrleansMl.Contracts.Lineage;
using OrleansMl.Contracts.Trust;
using OrleansMl.Services.Lineage;

namespace OrleansMl.Console.Lineage;

/// <summary>A resource or one of its versions in the lineage graph.</summary>
/// <param name="Id">Its name in the lineage.</param>
/// <param name="Title">The name to show.</param>
/// <param name="Caption">Its kind, and the operation that produced it.</param>
/// <param name="Href">Its page; null if it has none.</param>
/// <param name="Inputs">The nodes that it was made from.</param>
public sealed record LineageNode(
    string Id,
    string Title,
    string Caption,
    string? Href,
    IReadOnlyList<string> Inputs
)
{
    /// <summary>Stands for a resource that the viewer may not read.</summary>
    public const string Hidden = "another project";

    private const string FilePrefix = "file/";

    /// <summary>Its version number; null if it has none, or if the viewer may not read it.</summary>
    public int? Version =>
        Title != Hidden
        && !IsFile(Id)
        && int.TryParse(
            Id.Split('@') is [_, var number] ? number : null,
            CultureInfo.InvariantCulture,
            out var version
        )
            ? version
            : null;

    /// <summary>Nodes with the same key share a box: the versions of a resource, all files, and tasks of one kind.</summary>
    internal string Group =>
        this switch
        {
            { Title: Hidden } => $"{Hidden} {Caption}",
            { Version: not null } => Id.Split('@')[0],
            _ when IsFile(Id) => FilePrefix,
            _ when Id.StartsWith("work/", StringComparison.Ordinal) => Caption,
            _ => Id,
        };

    /// <summary>The name of its box when that has several nodes.</summary>
    internal string GroupTitle =>
        this switch
        {
            { Version: not null } => Title.Split('@')[0],
            _ when IsFile(Id) => "Imported files",
            _ when Title != Hidden && Id.StartsWith("work/", StringComparison.Ordinal) => "Tasks",
            _ => Title,
        };

    /// <summary>Returns the nodes of some steps. A step's files become one node, and resources that the viewer may not read have no name.</summary>
    internal static List<LineageNode> Of(
        IReadOnlyList<Derivation> steps,
        Func<string, bool> mayRead
    )
    {
        var nodes = new Dictionary<string, LineageNode>();
        foreach (var step in steps)
        {
            var files = step.Inputs.Where(IsFile).ToList();
            List<string> inputs = [.. step.Inputs.Where(input => !IsFile(input)).Distinct()];
            if (files.Count > 0)
            {
                var id = string.Join(' ', files);
                var names = step.Sources is { Count: > 0 } sources
                    ? string.Join(", ", sources.Select(source => source.Name))
                    : "imported data";
                nodes.TryAdd(
                    id,
                    new(id, names, files.Count == 1 ? "file" : $"{files.Count} files", null, [])
                );
                inputs.Add(id);
            }

            var node = Describe(step.Made, mayRead);
            nodes[step.Made] = node with
            {
                Caption = node.Caption.EndsWith(step.Operation, StringComparison.Ordinal)
                    ? node.Caption
                    : $"{node.Caption} · {step.Operation}",
                Inputs = inputs,
            };
            if (step.DeletedAt is not null)
                nodes[step.Made] = node with
                {
                    Caption = $"{node.Caption} · deleted",
                    Href = null,
                    Inputs = inputs,
                };
        }

        foreach (var input in nodes.Values.SelectMany(node => node.Inputs).ToList())
            nodes.TryAdd(input, Describe(input, mayRead));

        // A join names both a feature view and the view's dataset; one path to that dataset is enough.
        return
        [
            .. nodes.Values.Select(node =>
                node with
                {
                    Inputs =
                    [
                        .. node.Inputs.Except(
                            node.Inputs.Where(input =>
                                    input.StartsWith("feature/", StringComparison.Ordinal)
                                )
                                .SelectMany(view => nodes[view].Inputs)
                        ),
                    ],
                }
            ),
        ];
    }

    private static bool IsFile(string id) => id.StartsWith(FilePrefix, StringComparison.Ordinal);

    private static LineageNode Describe(string id, Func<string, bool> mayRead)
    {
        var title = id[(id.IndexOf('/', StringComparison.Ordinal) + 1)..];
        var version = title[(title.LastIndexOf('@') + 1)..];
        var (kind, href) = LineageNodeIds.ResourceOf(id) switch
        {
            (ResourceKind.Dataset, var name) => ("dataset", $"datasets/{name}?version={version}"),
            (ResourceKind.Model, var name) => ("model", $"models/{name}/versions/{version}"),
            (ResourceKind.FeatureView, var name) => ("feature view", $"features/{name}"),
            (ResourceKind.Labeling, var name) => (
                id.Split('/')[0].Replace('-', ' '),
                $"labelings/{name}"
            ),
            (ResourceKind.Task, var name) => ("task", $"work/{name}"),
            _ => (id.Split('/')[0], (string?)null),
        };
        return mayRead(id) ? new(id, title, kind, href, []) : new(id, Hidden, kind, null, []);
    }
}
