using System.Diagnostics.CodeAnalysis;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Security;

namespace OrleansMl.Core.Serving.Pipelines;

/// <summary>A pipeline as written, in YAML or JSON: sound in form, not yet checked against the models that it names.</summary>
public sealed class PipelineDocument : IUsesResources
{
    private PipelineDocument(PipelineContent content, DocumentReading reading)
    {
        Content = content;
        Reading = reading;
        Models =
        [
            .. content.Steps.SelectMany(step => step.Calls).Select(call => call.Model).Distinct(),
        ];
    }

    /// <summary>The models that its steps name.</summary>
    public IReadOnlyList<ModelStepReference> Models { get; }

    internal PipelineContent Content { get; }

    internal DocumentReading Reading { get; }

    /// <summary>Reads a document; false with every error, in the document's order, when something is wrong.</summary>
    public static bool TryParse(
        string text,
        [NotNullWhen(true)] out PipelineDocument? document,
        out IReadOnlyList<DocumentError> errors
    ) =>
        Document.TryRead(
            text,
            PipelineLimits.Document,
            (PipelineContent content, DocumentReading reading) =>
                new PipelineDocument(content, reading),
            out document,
            out errors
        );

    /// <inheritdoc/>
    public IEnumerable<ResourceUse> GetUses() =>
        Models.Select(step => ResourceUse.Read(ResourceKind.Model, step.Model));
}
