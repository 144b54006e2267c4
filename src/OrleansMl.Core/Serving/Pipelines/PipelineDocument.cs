using System.Diagnostics.CodeAnalysis;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Models;
using OrleansMl.Core.Security;

namespace OrleansMl.Core.Serving.Pipelines;

/// <summary>A well-formed YAML or JSON pipeline, not yet checked against the models it references.</summary>
public sealed class PipelineDocument : IUsesResources
{
    private PipelineDocument(PipelineContent content, DocumentParseContext reading)
    {
        Content = content;
        Reading = reading;
        Models =
        [
            .. content.Steps.SelectMany(step => step.Calls).Select(call => call.Model).Distinct(),
        ];
    }

    /// <summary>The models that the steps reference.</summary>
    public IReadOnlyList<ModelStepReference> Models { get; }

    internal PipelineContent Content { get; }

    internal DocumentParseContext Reading { get; }

    /// <summary>Parses a document. On failure, returns false with all errors in document order.</summary>
    public static bool TryParse(
        string text,
        [NotNullWhen(true)] out PipelineDocument? document,
        out IReadOnlyList<DocumentError> errors
    ) =>
        Document.TryRead(
            text,
            PipelineLimits.Document,
            (PipelineContent content, DocumentParseContext reading) =>
                new PipelineDocument(content, reading),
            out document,
            out errors
        );

    /// <inheritdoc/>
    public IEnumerable<ResourceUse> GetUses() =>
        Models.Select(step => ResourceUse.Read(ResourceKind.Model, step.Model));
}
