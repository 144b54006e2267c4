using OrleansMl.Contracts.Code;
using OrleansMl.Core.Code;
using OrleansMl.Core.Work;
using OrleansMl.Services.Work;

namespace OrleansMl.Code.Running;

/// <summary>The task type that runs scripts.</summary>
public sealed class ScriptWork(CodeRunner runner, CodeInputs inputs)
    : IWork<ScriptDocument, CodeResult>,
        IDerivedWork<ScriptDocument, CodeResult>
{
    public static WorkTraits Traits => new() { HasLog = true };

    /// <inheritdoc/>
    public Task<IReadOnlyList<string>> FindInputsAsync(
        ScriptDocument document,
        CancellationToken cancellationToken
    ) => inputs.FindAsync(document, cancellationToken);

    /// <inheritdoc/>
    public Task<CodeResult> RunAsync(
        WorkContext<ScriptDocument, CodeResult> work,
        CancellationToken stop
    )
    {
        ArgumentNullException.ThrowIfNull(work);
        var program = new ScriptProgram(work.Document.Entry, work.Document.GetArguments());
        return runner.RunAsync(work, program, stop);
    }
}
