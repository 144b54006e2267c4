using OrleansMl.Code.Running;
using OrleansMl.Contracts.Code;
using OrleansMl.Core.Code;
using OrleansMl.Core.Work;
using OrleansMl.Services.Work;

namespace OrleansMl.Code.Notebooks;

/// <summary>The task type that runs Jupyter notebooks.</summary>
public sealed class NotebookWork(CodeRunner runner, CodeInputs inputs)
    : IWork<NotebookDocument, CodeResult>,
        IDerivedWork<NotebookDocument, CodeResult>
{
    public static WorkTraits Traits => new() { HasLog = true };

    /// <inheritdoc/>
    public async Task<IReadOnlyList<string>> FindInputsAsync(
        NotebookDocument document,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(document);

        var found = await inputs.FindAsync(document, cancellationToken);
        document.RequireNotebook(await inputs.ReadEntryAsync(document, cancellationToken));
        return found;
    }

    /// <inheritdoc/>
    public Task<CodeResult> RunAsync(
        WorkContext<NotebookDocument, CodeResult> work,
        CancellationToken stop
    )
    {
        ArgumentNullException.ThrowIfNull(work);
        return runner.RunAsync(work, new NotebookProgram(work.Document), stop);
    }
}
