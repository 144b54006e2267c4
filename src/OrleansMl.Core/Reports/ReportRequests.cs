using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Reports;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Reports;

/// <summary>Writes the definitions of report tasks.</summary>
public static class ReportRequests
{
    /// <summary>Returns a definition that keeps the dataset, label and settings of a version's latest report.</summary>
    /// <param name="model">The version.</param>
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
            new DocumentReading(limits)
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
}
