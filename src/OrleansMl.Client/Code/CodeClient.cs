using System.Runtime.CompilerServices;
using System.Text.Encodings.Web;
using System.Text.Json;
using OrleansMl.Client.Work;
using OrleansMl.Contracts.Code;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Client.Code;

/// <summary>
/// Runs your own code on the cluster and reads its output. Use <see cref="WorkClient"/> to watch or cancel the task that runs the code, and
/// to download the task's files.
/// </summary>
public sealed class CodeClient : ICodeClient
{
    // The document is shown to people, and is never embedded in HTML without encoding.
    private static readonly JsonSerializerOptions Readable = new()
    {
        WriteIndented = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    private readonly GatewayTransport _transport;

    internal CodeClient(GatewayTransport transport) => _transport = transport;

    /// <summary>
    /// Uploads a file or a folder. Hidden files, caches and virtual environments inside a folder are skipped, as is anything listed in
    /// <c>.omlignore</c>.
    /// </summary>
    /// <exception cref="FileNotFoundException">The path does not exist.</exception>
    /// <exception cref="OrleansMlException">The caller lacks permission to run code, the code is too large, or the cluster did not respond.</exception>
    public async Task<CodeUpload> UploadAsync(
        string path,
        CancellationToken cancellationToken = default
    )
    {
        var isFolder = Directory.Exists(path);
        if (!isFolder && !File.Exists(path))
            throw new FileNotFoundException($"'{path}' is not a file or folder.", path);

        var body = isFolder
            ? CodeFolder.Pack(path)
            : await File.ReadAllBytesAsync(path, cancellationToken);
        var call = _transport
            .At("api/v1/code")
            .With("name", isFolder ? null : Path.GetFileName(path))
            .Call(HttpMethod.Post);
        return await _transport.SendAsync<CodeUpload>(
            call with
            {
                Content = GatewayContent.Binary(body),
                Transfer = true,
            },
            cancellationToken
        );
    }

    /// <summary>Uploads a Python script, a C# file-based program or a folder, and submits a task that runs it.</summary>
    /// <exception cref="OrleansMlException">The caller lacks permission to run code, an option is invalid, or the cluster did not respond.</exception>
    public Task<WorkSnapshot> SubmitScriptAsync(
        string path,
        ScriptOptions? options = null,
        CancellationToken cancellationToken = default
    ) => SubmitAsync("script", path, options ?? new ScriptOptions(), cancellationToken);

    /// <summary>
    /// Uploads a Jupyter notebook and submits a task to run it. You can also upload the folder that contains the notebook. The task saves the
    /// executed notebook as the output file <see cref="NotebookTasks.ExecutedFile"/>.
    /// </summary>
    /// <exception cref="OrleansMlException">The caller lacks permission to run code, the notebook or an option is invalid, or the cluster did not respond.</exception>
    public Task<WorkSnapshot> SubmitNotebookAsync(
        string path,
        NotebookOptions? options = null,
        CancellationToken cancellationToken = default
    ) => SubmitAsync(NotebookTasks.Kind, path, options ?? new NotebookOptions(), cancellationToken);

    /// <summary>
    /// Reads the output that a script or notebook has written so far. If the task was retried, the output of earlier attempts is included.
    /// </summary>
    /// <exception cref="OrleansMlException">The task does not exist, or the cluster did not respond.</exception>
    public IAsyncEnumerable<TaskLogPage> ReadLogsAsync(
        string work,
        CancellationToken cancellationToken = default
    ) => ReadAsync(work, follow: false, cancellationToken);

    /// <summary>Streams the output of a script or notebook from its beginning until the task ends.</summary>
    /// <exception cref="OrleansMlException">The task does not exist, or the cluster did not respond.</exception>
    public IAsyncEnumerable<TaskLogPage> FollowLogsAsync(
        string work,
        CancellationToken cancellationToken = default
    ) => ReadAsync(work, follow: true, cancellationToken);

    private async Task<WorkSnapshot> SubmitAsync(
        string kind,
        string path,
        CodeRunOptions options,
        CancellationToken cancellationToken
    )
    {
        var entry = options.Entry ?? CodeFolder.FindEntry(path);
        var upload = await UploadAsync(path, cancellationToken);
        return await new WorkClient(_transport).SubmitAsync(
            kind,
            options.ToDocument(upload.Code, entry).ToJsonString(Readable),
            options.WorkId,
            options.Priority,
            options.KeepFor,
            cancellationToken: cancellationToken
        );
    }

    private async IAsyncEnumerable<TaskLogPage> ReadAsync(
        string work,
        bool follow,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var page = new TaskLogPage
        {
            Attempt = 1,
            Offset = 0,
            Text = "",
        };
        do
        {
            var call = _transport
                .At("api/v1/work")
                .Add(work, "logs")
                .With("attempt", page.Attempt)
                .With("offset", page.Offset)
                .With("wait", follow ? true : null)
                .Get();
            page = await _transport.SendAsync<TaskLogPage>(
                call with
                {
                    Waits = GatewayPath.LongestWait,
                },
                cancellationToken
            );
            if (page.Text.Length > 0)
                yield return page;
        } while (!page.Ended && (follow || page.Text.Length > 0));
    }
}
