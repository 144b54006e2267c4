using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Reports;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Models;

namespace OrleansMl.Core.Reports;

/// <summary>Writes the definitions of report tasks.</summary>
public static class ReportRequests
{
    /// <summary>Returns a definition that keeps the dataset, label and settings of a version's latest report.</summary>
    /// <param name="latest">Its latest report; null if it has none.</param>
    /// <param name="dataset">The rows for a version without a report; null for the default.</param>
    /// <param name="full">Whether to request the full report.</param>
    public static string Repeat(
        ModelVersionId model,
        ReportSummary? latest,
        string? dataset,
        bool full
    )
    {
        var limits = new DocumentLimits();
        var request = DocumentReader.Read(
            latest?.Request ?? "{}",
            limits,
            new DocumentParseContext(limits)
        )!;
        request = DocumentWriter.Put(
            request,
            "model",
            new ScalarNode(1, 1, $"{model}", Quoted: true)
        );
        request = DocumentWriter.Put(
            request,
            "full",
            new ScalarNode(1, 1, full ? "true" : "false", Quoted: false)
        );
        if ((latest?.Dataset?.ToString() ?? dataset) is { } rows)
            request = DocumentWriter.Put(
                request,
                "dataset",
                new ScalarNode(1, 1, rows, Quoted: true)
            );
        return DocumentWriter.Write((MappingNode)request);
    }

    /// <summary>Returns a definition with the split and the groups that promotion rules need.</summary>
    /// <param name="definition">The result of <see cref="Repeat"/>.</param>
    /// <param name="split">The split; null keeps that of the definition.</param>
    /// <param name="groups">The columns to group by, as the names of metrics spell them.</param>
    /// <param name="columns">The columns of the evaluated dataset.</param>
    internal static string Adapt(
        string definition,
        string? split,
        IEnumerable<string> groups,
        IReadOnlyList<string> columns
    )
    {
        var limits = new DocumentLimits();
        var request = DocumentReader.Read(definition, limits, new DocumentParseContext(limits))!;
        var earlier = (((MappingNode)request).Find("groups") as SequenceNode)?.Items ?? [];

        // A name that matches no column stays, and one that matches several brings them all, so that the report's error explains it.
        var byName = columns.ToLookup(GroupMetrics.NameOf);
        var needed = groups.Distinct().ToList();
        List<DocumentNode> names =
        [
            .. needed
                .SelectMany(name => byName[name].DefaultIfEmpty(name))
                .Concat(
                    earlier
                        .OfType<ScalarNode>()
                        .Select(node => node.Text)
                        .Intersect(columns)
                        .ExceptBy(needed, GroupMetrics.NameOf)
                )
                .Take(ReportDocument.MaxGroups)
                .Select(column => new ScalarNode(1, 1, column, Quoted: true)),
        ];
        if (names.Count > 0 || earlier.Count > 0)
            request = DocumentWriter.Put(request, "groups", new SequenceNode(1, 1, names));
        if (split is not null)
            request = DocumentWriter.Put(
                request,
                "split",
                new ScalarNode(1, 1, split, Quoted: true)
            );
        return DocumentWriter.Write((MappingNode)request);
    }
}
