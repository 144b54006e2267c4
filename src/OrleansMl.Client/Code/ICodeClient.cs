using OrleansMl.Contracts.Code;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Client.Code;

/// <inheritdoc cref="CodeClient"/>
public interface ICodeClient
{
    /// <inheritdoc cref="CodeClient.UploadAsync"/>
    Task<CodeUpload> UploadAsync(string path, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="CodeClient.SubmitScriptAsync"/>
    Task<WorkSnapshot> SubmitScriptAsync(
        string path,
        ScriptOptions? options = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="CodeClient.SubmitNotebookAsync"/>
    Task<WorkSnapshot> SubmitNotebookAsync(
        string path,
        NotebookOptions? options = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="CodeClient.ReadLogsAsync"/>
    IAsyncEnumerable<TaskLogPage> ReadLogsAsync(
        string work,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="CodeClient.FollowLogsAsync"/>
    IAsyncEnumerable<TaskLogPage> FollowLogsAsync(
        string work,
        CancellationToken cancellationToken = default
    );
}
