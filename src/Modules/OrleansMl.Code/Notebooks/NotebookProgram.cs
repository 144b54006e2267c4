using System.Text.Json.Nodes;
using OrleansMl.Code.Running;
using OrleansMl.Core.Code;

namespace OrleansMl.Code.Notebooks;

/// <summary>
/// Runs a notebook with the Python driver in the folder <c>Driver</c>. The driver runs in the task's sandbox together with the kernel,
/// so the silo never handles a kernel's messages.
/// </summary>
internal sealed class NotebookProgram(NotebookDocument document) : ICodeProgram
{
    private const string ResourcePrefix = "notebook-driver.";
    private const int MaxOutputBytes = 100 << 20;
    private const int MaxErrorLength = 2_500;

    public async Task<IReadOnlyList<string>> PrepareAsync(
        CodeSession session,
        CancellationToken cancellationToken
    )
    {
        var folder = Directory.CreateDirectory(GetFolder(session)).FullName;
        var assembly = typeof(NotebookProgram).Assembly;
        foreach (
            var name in assembly
                .GetManifestResourceNames()
                .Where(name => name.StartsWith(ResourcePrefix, StringComparison.Ordinal))
        )
        {
            await using var source = assembly.GetManifestResourceStream(name)!;
            await using var target = File.Create(
                Path.Combine(folder, name[ResourcePrefix.Length..])
            );
            await source.CopyToAsync(target, cancellationToken);
        }

        var job = new JsonObject
        {
            ["notebook"] = document.Entry,
            ["output"] = ExecutedNotebook.PathIn(session.Folders.Outputs),
            ["error_file"] = GetErrorFile(session),
            ["parameters"] = document.Parameters?.DeepClone(),
            ["kernel"] = document.Kernel,
            ["cell_timeout"] = document.CellTimeout?.TotalSeconds,
            ["max_output_bytes"] = MaxOutputBytes,
        };
        var jobFile = Path.Combine(folder, "job.json");
        await File.WriteAllTextAsync(jobFile, job.ToJsonString(), cancellationToken);
        return [session.Python, Path.Combine(folder, "run_notebook.py"), jobFile];
    }

    public async Task<string?> FinishAsync(CodeSession session, int? exitCode)
    {
        ExecutedNotebook.DeletePartial(session.Folders.Outputs);
        if (exitCode is 0 or null)
            return null;

        try
        {
            using var reader = new StreamReader(session.Folders.OpenRead(GetErrorFile(session)));
            var text = new char[MaxErrorLength];
            var length = await reader.ReadBlockAsync(text);
            return length == 0 ? null : new string(text, 0, length);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The driver was killed, so its exit code describes the failure.
            return null;
        }
    }

    private static string GetFolder(CodeSession session) =>
        Path.Combine(session.Folders.Temp, "oml-notebook");

    private static string GetErrorFile(CodeSession session) =>
        Path.Combine(GetFolder(session), "error.txt");
}
