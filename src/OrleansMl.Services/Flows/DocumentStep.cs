using OrleansMl.Core.Documents;
using OrleansMl.Core.Security;

namespace OrleansMl.Services.Flows;

/// <summary>A step kind with a typed document.</summary>
/// <typeparam name="TDocument">The type that declares the document's keys.</typeparam>
public abstract class DocumentStep<TDocument> : StepKind
    where TDocument : class
{
    /// <inheritdoc/>
    public sealed override void Check(string document) => Check(Read(document));

    /// <inheritdoc/>
    public sealed override IEnumerable<ResourceUse> GetUses(string document) =>
        Read(document) is IUsesResources user ? user.GetUses() : [];

    /// <inheritdoc/>
    public sealed override Task<StepResult> RunAsync(StepCall call, CancellationToken stop)
    {
        ArgumentNullException.ThrowIfNull(call);
        return RunAsync(call, Read(call.Document), stop);
    }

    /// <inheritdoc cref="StepKind.RunAsync"/>
    protected abstract Task<StepResult> RunAsync(
        StepCall call,
        TDocument document,
        CancellationToken stop
    );

    /// <summary>Checks the rules that involve several keys, when the flow is saved.</summary>
    protected virtual void Check(TDocument document) { }

    private TDocument Read(string text) =>
        Document.TryRead(
            text,
            new DocumentLimits(),
            (TDocument read, DocumentParseContext _) => read,
            out var document,
            out var errors
        )
            ? document
            : throw DocumentError.ToException(Name, errors);
}
