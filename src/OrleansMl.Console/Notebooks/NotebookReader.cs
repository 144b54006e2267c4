using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Code;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Documents;

namespace OrleansMl.Console.Notebooks;

/// <summary>Reads the notebook that a task executed.</summary>
internal sealed class NotebookReader(IArtifactStore artifacts)
{
    private const long MaxBytes = 32 << 20;

    /// <summary>Returns the task's executed notebook.</summary>
    /// <exception cref="NotFoundException">The task has none.</exception>
    public static WorkFile GetFile(WorkSnapshot work) =>
        work.Files.FirstOrDefault(file => file.Name == NotebookTasks.ExecutedFile)
        ?? throw new NotFoundException($"Task '{work.Id}' has no executed notebook.");

    /// <summary>Returns the sanitized cells.</summary>
    /// <exception cref="NotFoundException">The task has no executed notebook.</exception>
    /// <exception cref="InvalidInputException">The file is too large or is not JSON.</exception>
    public async Task<IReadOnlyList<RenderedCell>> ReadAsync(
        WorkSnapshot work,
        CancellationToken cancellationToken
    )
    {
        var file = GetFile(work);
        var download = $"Download it with: oml task download {work.Id} {file.Name} executed.ipynb";
        if (file.Bytes > MaxBytes)
            throw new InvalidInputException(
                $"The notebook's size is {ByteSize.Format(file.Bytes)}; the console shows at most {ByteSize.Format(MaxBytes)}. {download}"
            );

        await using var content = await artifacts.OpenReadAsync(
            file.Artifact,
            range: null,
            cancellationToken
        );
        try
        {
            using var notebook = await JsonDocument.ParseAsync(content, default, cancellationToken);
            return NotebookRenderer.Render(notebook.RootElement);
        }
        catch (JsonException error)
        {
            throw new InvalidInputException($"The notebook is not valid JSON. {download}", error);
        }
    }
}
